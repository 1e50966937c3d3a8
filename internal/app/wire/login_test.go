package wire

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// loginTurns is a login as a list of requests and replies in turn.
type loginTurns []string

// logIn passes the client's requests and the server's replies through a login, and returns what the other side gets.
func logIn(l *Login, client, server loginTurns) (passed loginTurns, ok bool) {
	for i := 0; i < len(client); i += 2 {
		var request []byte
		if client[i] != "" {
			if request, ok = l.Request([]byte(client[i])); !ok {
				return nil, false
			}
		}
		reply := []byte(server[i+1])
		l.Reply(reply)
		passed = append(passed, string(request), string(reply))
	}
	return passed, true
}

func md5Login(salt, answer, key string) loginTurns {
	return loginTurns{
		"\x00\x00\x00\x12\x00\x03\x00\x00user\x00bob\x00\x00", pg('R', "\x00\x00\x00\x05"+salt),
		pg('p', "md5"+answer+"\x00"), pgKinds("R") + pg('K', key) + pgKinds("Z"),
	}
}

func cachingLogin(id, scramble, answer string, more ...string) loginTurns {
	greeting := "\x0a8.4\x00" + id + scramble[:8] + strings.Repeat("\x00", 19) + scramble[8:] + "\x00"
	response := strings.Repeat("\x01", 32) + "bob\x00\x20" + answer
	return append(loginTurns{"", packet(0, greeting), packet(1, response)}, more...)
}

// The answers were computed with Python's hashlib for the password "pw".
var (
	oldMD5     = md5Login("aaaa", "be0c0a7c8c80fada46cbd336e5fa94cf", "1111abcd")
	newMD5     = md5Login("bbbb", "77badbd8efd27750065f1aa2fab42306", "2222efgh")
	oldCaching = cachingLogin("1111", strings.Repeat("a", 20), oldCachingAnswer, fastPath)
	newCaching = cachingLogin("2222", strings.Repeat("b", 20), newCachingAnswer, fastPath)
	fastPath   = packet(2, "\x01\x03") + packet(3, "\x00")
)

const (
	oldCachingAnswer = "\x96\xd2\x84\xb6\x58\x03\xb9\x2c\xfe\x59\x75\x2d\x9b\x3f\xab\x63" +
		"\x9f\x6e\x16\x48\xc2\x5b\x6a\x90\x04\xd7\xff\x62\xa9\x24\x06\xae"
	newCachingAnswer = "\x22\xed\x89\xa1\x12\xa0\x24\x91\x0a\x4a\xe4\x18\x2b\x67\x56\xe6" +
		"\x25\x4b\x8f\x57\xc7\x8e\xa7\xa2\x4f\x58\x22\xf3\x83\x06\x5b\x05"
)

// resumed returns a login that resumes an earlier one.
func resumed(s framing.Server, earlier loginTurns) *Login {
	p := Lookup(s.Protocol)
	first, second := p.NewLogin(s.Password, nil), p.NewLogin(s.Password, nil)
	logIn(first, earlier, earlier)
	second.Resume(first)
	return second
}

func TestAResumedLoginLooksOldToTheClientAndNewToTheServer(t *testing.T) {
	for protocol, logins := range map[string][2]loginTurns{
		Postgres: {oldMD5, newMD5}, MySQL: {oldCaching, newCaching},
	} {
		old, current := logins[0], logins[1]
		passed, _ := logIn(resumed(framing.Server{Protocol: protocol, Password: "pw"}, old), old, current)
		for i, want := range []string{current[0], old[1], current[2], old[3]} {
			if passed == nil || passed[i] != want {
				t.Fatalf("%s: %q, want %q at %d", protocol, passed, want, i)
			}
		}
		passed, _ = logIn(resumed(framing.Server{Protocol: protocol, Password: "other"}, old), current, current)
		if strings.Join(passed, "") != strings.Join(current, "") {
			t.Errorf("%s: with another password the login has become %q", protocol, passed)
		}
	}
}

func TestAResumedLoginFailsIfTheServerWantsThePasswordEncrypted(t *testing.T) {
	full := cachingLogin("2222", strings.Repeat("a", 20), oldCachingAnswer, packet(2, "\x01\x04"), packet(3, "\x02"), "")
	if passed, ok := logIn(resumed(framing.Server{Protocol: MySQL, Password: "pw"}, oldCaching), full, full); ok {
		t.Errorf("the server has got %q", passed)
	}
}
