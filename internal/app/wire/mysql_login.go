package wire

import (
	"bytes"
	"crypto/sha1"
	"crypto/sha256"
	"slices"
)

// mysqlHandshake follows mysql_native_password, and the fast path of caching_sha2_password. Its challenges are
// the payloads of the greeting and of a request to switch the method.
type mysqlHandshake struct {
	password            string
	greeted, introduced bool
}

const mysqlGreeting, mysqlSwitch = 10, 0xfe

func (h *mysqlHandshake) challenges(reply []byte) (parts [][]byte, isOver bool) {
	for _, payload, rest, ok := cutMySQLPacket(reply); ok && !isOver; _, payload, rest, ok = cutMySQLPacket(rest) {
		switch {
		case len(payload) == 0:
		case !h.greeted && payload[0] == mysqlGreeting, payload[0] == mysqlSwitch:
			parts, h.greeted = append(parts, payload), true
		default:
			isOver = payload[0] == mysqlOK
		}
	}
	return parts, isOver
}

// fits requires that only the scramble and the ID of the connection differ.
func (h *mysqlHandshake) fits(old, current []byte) bool {
	_, oldRest := splitScramble(old)
	_, currentRest := splitScramble(current)
	return oldRest != nil && bytes.Equal(oldRest, currentRest)
}

// splitScramble returns the scramble of a challenge, and the parts that are not random. Both are nil if the
// challenge has another form.
func splitScramble(challenge []byte) (scramble, rest []byte) {
	const size, id, firstPart, secondAt = 20, 4, 8, 31
	name, data, _ := bytes.Cut(challenge, []byte{0}) // the server's version, or the method
	const end = secondAt + size - firstPart
	switch {
	case challenge[0] == mysqlSwitch && len(data) >= size:
		return data[:size], slices.Concat(name, data[size:])
	case challenge[0] == mysqlGreeting && len(data) >= end:
		scramble = slices.Concat(data[id:id+firstPart], data[secondAt:end])
		return scramble, slices.Concat(name, data[id+firstPart:secondAt], data[end:])
	}
	return nil, nil
}

// request reports whether the answer is empty, as it is without a password.
func (h *mysqlHandshake) request(b []byte) (isPlain bool) {
	const userAt = 32
	_, payload, _, ok := cutMySQLPacket(b)
	if h.introduced {
		return ok && len(payload) == 0
	}
	h.introduced = true
	_, answer, _ := bytes.Cut(payload[min(userAt, len(payload)):], []byte{0})
	return len(answer) > 0 && answer[0] == 0
}

func (h *mysqlHandshake) answers(challenge []byte) [][]byte {
	scramble, _ := splitScramble(challenge)
	native, caching := sha1.Sum([]byte(h.password)), sha256.Sum256([]byte(h.password))
	storedNative, storedCaching := sha1.Sum(native[:]), sha256.Sum256(caching[:])
	nativeMask := sha1.Sum(slices.Concat(scramble, storedNative[:]))
	cachingMask := sha256.Sum256(slices.Concat(storedCaching[:], scramble))
	return [][]byte{xor(native[:], nativeMask[:]), xor(caching[:], cachingMask[:])}
}
