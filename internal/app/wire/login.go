package wire

import (
	"bytes"
	"slices"
)

// A program that is copied after its login remembers the server's challenges and the ID of its session, which are
// random. So when its startup is replayed, the new session shows it the old ones, and holdfast answers the new
// challenges with the password of the server's URL:
//
//	program           holdfast             server
//	old challenge <-- replaces --------- new challenge
//	old answer ------ replaces --------> new answer
//
// The replay then repeats everything else that the program has sent, which restores the session's settings,
// prepared statements, locks and transaction. A login takes as many round trips as without a copy.

// handshake is what the logins of a protocol consist of.
type handshake interface {
	// challenges returns the parts of a reply that are random, and reports whether the login is over. The
	// session's ID is among them.
	challenges(reply []byte) (parts [][]byte, isOver bool)
	// fits reports whether a client can be shown an old challenge in the place of a new one.
	fits(old, current []byte) bool
	// answers returns the possible answers to a challenge, in a fixed order.
	answers(challenge []byte) [][]byte
	// request notes what the client sends, and reports whether that is valid whatever the challenge was.
	request(b []byte) (isPlain bool)
}

// Login follows the login of one connection.
type Login struct {
	handshake handshake
	// shown are the challenges that the client has got, and real are the server's.
	shown, real [][]byte
	// old are the challenges that the client is yet to be shown instead of the server's.
	old [][]byte
	// isForeign is true once the client has sent an answer that holdfast could not have computed.
	isOver, isForeign bool
}

// NewLogin returns the login of a new connection. It is over from the start if the protocol has none.
func (p *Protocol) NewLogin(password string, keys KeyCache) *Login {
	if p.newHandshake == nil {
		return &Login{isOver: true}
	}
	return &Login{handshake: p.newHandshake(password, keys)}
}

// Resume makes a new login look like an earlier one, if that is possible.
func (l *Login) Resume(earlier *Login) {
	if earlier.isOver && !earlier.isForeign {
		l.old = earlier.shown
	}
}

// isResumed reports whether the client has been shown an old challenge.
func (l *Login) isResumed() bool { return !slices.EqualFunc(l.shown, l.real, bytes.Equal) }

// Reply replaces the challenges in a complete reply. It reports whether that reply ends a login in which the client
// has been shown an old challenge.
func (l *Login) Reply(b []byte) (endsResumed bool) {
	if l.isOver {
		return false
	}
	var parts [][]byte
	parts, l.isOver = l.handshake.challenges(b)
	for _, part := range parts {
		l.real = append(l.real, bytes.Clone(part))
		if len(l.old) > 0 && len(l.old[0]) == len(part) && l.handshake.fits(l.old[0], part) {
			copy(part, l.old[0])
			l.old = l.old[1:]
		} else {
			l.old = nil
		}
		l.shown = append(l.shown, bytes.Clone(part))
	}
	return l.isOver && l.isResumed()
}

// Request returns what the server gets for a request. It reports false if that has an answer to an old
// challenge which cannot be replaced.
func (l *Login) Request(b []byte) (_ []byte, ok bool) {
	if l.isOver || l.handshake.request(b) || len(l.shown) == 0 {
		return b, true
	}
	latest := len(l.shown) - 1
	for i, answer := range l.handshake.answers(l.shown[latest]) {
		if bytes.Contains(b, answer) {
			return bytes.Replace(b, answer, l.handshake.answers(l.real[latest])[i], 1), true
		}
	}
	l.isForeign = true
	return b, !l.isResumed()
}

func xor(a, b []byte) []byte {
	result := bytes.Clone(a)
	for i := range result {
		result[i] ^= b[i]
	}
	return result
}
