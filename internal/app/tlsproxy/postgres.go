package tlsproxy

import (
	"bytes"
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// holdfast's own PostgreSQL asks for no password. A client with channel_binding=require hangs up on such a server,
// so the session makes the login of RFC 5802 that it demands, before the server sees the connection:
//
//	client                session                                   server
//	startup ------------> SCRAM-SHA-256-PLUS
//	proof --------------> finds the password, signs with it
//	                      startup --------------------------------> accepted
//
// The client verifies that signature, which nobody can make without the password. So other clients get no such login.

// ChannelBinding configures a session with a PostgreSQL that accepts any client.
type ChannelBinding struct {
	// IsRequired is true if the session makes the login. Passwords are those that the client may have.
	IsRequired bool
	Passwords  []string
	// Require is called if a client hangs up because there was no such login.
	Require func()
}

// The kinds of PostgreSQL's authentication requests.
const saslStart, saslContinue, saslFinal = 10, 11, 12

// The server's part of a login has no randomness; see [Session].
const (
	mechanisms        = "SCRAM-SHA-256-PLUS\x00SCRAM-SHA-256\x00\x00" // the second is for a client that cannot bind
	serverNonce, salt = "holdfast", "holdfast's login"
	iterations        = 4096 // some clients accept no fewer
)

var errUnknownPassword = errors.New("with channel_binding=require, holdfast must know the client's password for " +
	"PostgreSQL. Remove that setting for the test, or put the password in an environment variable such as DB_PASSWORD")

func authenticationRequest(kind uint32, data string) []byte {
	message := binary.BigEndian.AppendUint32([]byte{'R'}, uint32(8+len(data)))
	return append(binary.BigEndian.AppendUint32(message, kind), data...)
}

// readMessage returns a client's next message, and the part of it that follows its length. The first message of a
// connection has no byte for its kind.
func readMessage(r io.Reader, kindSize int) (whole, body []byte, err error) {
	const lengthSize, maxLength = 4, 10_000
	header := make([]byte, kindSize+lengthSize)
	if _, err := io.ReadFull(r, header); err != nil {
		return nil, nil, err
	}
	length := binary.BigEndian.Uint32(header[kindSize:])
	if length < lengthSize || length > maxLength {
		return nil, nil, errors.New("the client does not speak PostgreSQL's protocol")
	}
	body = make([]byte, length-lengthSize)
	_, err = io.ReadFull(r, body)
	return slices.Concat(header, body), body, err
}

// servePostgres passes on a client's first message, after the login if that is required.
func (s *Session) servePostgres(b *ChannelBinding) {
	const majorVersion = "\x00\x03" // a request to cancel a query lacks it
	startup, body, err := readMessage(s.conn, 0)
	if err == nil && b.IsRequired && bytes.HasPrefix(body, []byte(majorVersion)) {
		err = s.authenticate(b.Passwords)
	}
	if err != nil {
		if !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
			s.err = err
		}
		return
	}
	s.plain.Write(startup)
	// A client that accepts the server's reply sends a query, or at least Terminate. A killed one does not end its TLS.
	count, isEnded := s.relay()
	if hasRefused := count == 0 && isEnded && s.hasReplied; hasRefused && !b.IsRequired {
		b.Require()
	}
}

// authenticate makes the server's part of the login. It does not verify the binding, because nobody is in between.
func (s *Session) authenticate(passwords []string) error {
	ask := func(kind uint32, data string) (answer string, err error) {
		s.write(authenticationRequest(kind, data))
		_, body, err := readMessage(s.conn, 1)
		return string(body), err
	}
	first, err := ask(saslStart, mechanisms)
	if err != nil {
		return err
	}
	_, first, _ = strings.Cut(first, ",,")
	_, nonce, _ := strings.Cut(first, ",r=")
	encode := base64.StdEncoding.EncodeToString
	challenge := fmt.Sprintf("r=%s%s,s=%s,i=%d", nonce, serverNonce, encode([]byte(salt)), iterations)
	final, err := ask(saslContinue, challenge)
	if err != nil {
		return err
	}
	final, proof, _ := strings.Cut(final, ",p=")
	conversation := first + "," + challenge + "," + final
	for _, password := range passwords {
		if expected, signature := sign(password, conversation); encode(expected) == proof {
			s.write(authenticationRequest(saslFinal, "v="+encode(signature)))
			return nil
		}
	}
	return errUnknownPassword
}

// sign returns what the client and the server of a login compute from a password.
func sign(password, conversation string) (proof, signature []byte) {
	mac := func(key []byte, text string) []byte {
		h := hmac.New(sha256.New, key)
		h.Write([]byte(text))
		return h.Sum(nil)
	}
	salted, _ := pbkdf2.Key(sha256.New, password, []byte(salt), iterations, sha256.Size) // the size is valid
	proof = mac(salted, "Client Key")
	stored := sha256.Sum256(proof)
	subtle.XORBytes(proof, proof, mac(stored[:], conversation))
	return proof, mac(mac(salted, "Server Key"), conversation)
}
