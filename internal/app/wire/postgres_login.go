package wire

import (
	"bytes"
	"crypto/hmac"
	"crypto/md5"
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// postgresHandshake follows the methods trust, password, md5 and scram-sha-256. Its challenges are whole messages.
type postgresHandshake struct {
	password string
	keys     KeyCache
	user     string
	// binding and first are the two parts of SCRAM's first message.
	binding, first string
}

// The authentication requests that have random data, and where that begins in their message.
const (
	postgresMD5, postgresSASLContinue, postgresSASLFinal = 5, 11, 12

	postgresHeader, authenticationHeader = 5, 9
)

// authenticationOf returns the kind of an authentication request, or 0 for another message.
func authenticationOf(message []byte) byte {
	if message[0] != 'R' || len(message) < authenticationHeader {
		return 0
	}
	return message[authenticationHeader-1]
}

func (h *postgresHandshake) challenges(reply []byte) (parts [][]byte, isOver bool) {
	random := []byte{postgresMD5, postgresSASLContinue, postgresSASLFinal}
	for message := range postgresMessages(reply) {
		if message[0] == 'K' || slices.Contains(random, authenticationOf(message)) {
			parts = append(parts, message)
		}
		isOver = isOver || message[0] == 'Z'
	}
	return parts, isOver
}

func (h *postgresHandshake) fits(old, current []byte) bool {
	if authenticationOf(old) == postgresSASLContinue { // it begins with the client's nonce
		_, nonce, _ := strings.Cut(h.first, ",")
		if !bytes.HasPrefix(old[authenticationHeader:], []byte(nonce)) {
			return false
		}
	}
	return old[0] == current[0] && authenticationOf(old) == authenticationOf(current)
}

func (h *postgresHandshake) request(b []byte) (isPlain bool) {
	const mechanism, lengthSize = "SCRAM-SHA-256\x00", 4
	if _, rest, ok := strings.Cut(string(b), "\x00user\x00"); ok && h.user == "" {
		h.user, _, _ = strings.Cut(rest, "\x00")
	}
	if _, rest, ok := strings.Cut(string(b), mechanism); ok && len(rest) > lengthSize {
		h.binding, h.first, _ = strings.Cut(rest[lengthSize:], ",,")
	}
	return len(b) == 0 || b[0] != 'p'
}

func (h *postgresHandshake) answers(challenge []byte) [][]byte {
	switch authenticationOf(challenge) {
	case postgresMD5:
		stored := fmt.Appendf(nil, "%x", md5.Sum([]byte(h.password+h.user)))
		return [][]byte{fmt.Appendf(nil, "md5%x", md5.Sum(append(stored, challenge[authenticationHeader:]...)))}
	case postgresSASLContinue:
		return [][]byte{h.scramAnswer(string(challenge[authenticationHeader:]))}
	}
	return nil
}

// scramAnswer returns the client's final message of RFC 5802.
func (h *postgresHandshake) scramAnswer(challenge string) []byte {
	encode := base64.StdEncoding.EncodeToString
	nonce, parameters, _ := strings.Cut(challenge, ",")
	final := "c=" + encode([]byte(h.binding+",,")) + "," + nonce
	key := h.keys.clientKey(h.password, parameters)
	stored := sha256.Sum256(key)
	signature := sign(stored[:], h.first+","+challenge+","+final)
	return []byte(final + ",p=" + encode(xor(key, signature)))
}

// KeyCache remembers the client keys of SCRAM, which are slow to derive by design.
type KeyCache map[[2]string][]byte

// clientKey returns the key for parameters of the form "s=SALT,i=ITERATIONS". With malformed ones it is a key
// that no client uses.
func (k KeyCache) clientKey(password, parameters string) []byte {
	id := [2]string{password, parameters}
	if k[id] == nil {
		encoded, count, _ := strings.Cut(strings.TrimPrefix(parameters, "s="), ",i=")
		salt, _ := base64.StdEncoding.DecodeString(encoded)
		iterations, _ := strconv.Atoi(count)
		salted, _ := pbkdf2.Key(sha256.New, password, salt, iterations, sha256.Size)
		k[id] = sign(salted, "Client Key")
	}
	return k[id]
}

func sign(key []byte, text string) []byte {
	h := hmac.New(sha256.New, key)
	h.Write([]byte(text))
	return h.Sum(nil)
}
