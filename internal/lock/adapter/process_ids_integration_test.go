//go:build integration

package adapter_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// tokenAdapter is a correct lock, apart from the token that its argument computes.
const tokenAdapter = `
import os, socket, sys, time
token = eval(sys.argv[1])
def call(*words):
    connection.sendall((f"*{len(words)}\r\n" + "".join(f"${len(w)}\r\n{w}\r\n" for w in words)).encode())
    return connection.recv(99)
for line in sys.stdin:
    number, verb, *arguments = line.split()
    answer = "ok protocol=1" if verb == "hello" else "ok"
    if verb == "open":
        name, ttl, address = arguments
        connection = socket.create_connection(address.split(":"))
    if verb == "acquire":
        answer = "ok lease=1" if call("SET", name, token, "NX", "PX", ttl) == b"+OK\r\n" else "no"
    if verb == "release":
        script = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1])"
        answer = "ok" if call("EVAL", script, "1", name, token) == b":1\r\n" else "no"
    print(number, answer, flush=True)
`

func TestAProcessIDIsNoToken(t *testing.T) {
	needs.Programs(t, "python3")
	for token, isShared := range map[string]bool{
		"str(os.getpid())":                        true,
		"f'pid-{os.getpid()}:1'":                  true,
		"f'{socket.gethostname()}:{os.getpid()}'": false,
		"f'10.0.0.7:{os.getpid()}'":               false,
	} {
		path := file(t, `exec python3 -S adapter.py "`+token+`"`)
		script := filepath.Join(filepath.Dir(path), "adapter.py")
		if err := os.WriteFile(script, []byte(tokenAdapter), 0o600); err != nil {
			t.Fatal(err)
		}
		r := runCalm(t, path)
		var kinds []string
		for _, check := range r.Checks {
			for _, violation := range check.Violations {
				kinds = append(kinds, violation.Kind)
			}
		}
		_, isVacuous := judge.Vacuous(r)
		isRight := isShared && slices.Contains(kinds, "shared-token") || !isShared && kinds == nil
		if r.Error != "" || isVacuous || !isRight {
			t.Errorf("%s: got the violations %q, and the error %q", token, kinds, r.Error)
		}
	}
}
