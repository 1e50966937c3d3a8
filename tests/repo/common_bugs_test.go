//go:build long

package repo

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// mistake is a small change to an example lock, and the cause that go test must report first.
type mistake struct {
	name, file string
	// change has pairs of what stands there and what takes its place.
	change []string
	cause  string
	line   string // is in the line of code that is named
}

const (
	plainLock   = "examples/orders/lock.go"
	renewedLock = "internal/renewed/lock.go"
)

var mistakes = []mistake{
	{"a release that does not look whose the key is", plainLock, []string{
		"deleteIfMine.Run(ctx, l.client, []string{l.key}, token).Int()", "l.client.Del(ctx, l.key).Result()",
		"var deleteIfMine =", "var _ =",
	}, "ownership: foreign-delete", "l.client.Del"},
	{"seconds for milliseconds", plainLock, []string{"l.ttl.Milliseconds()", "int(l.ttl.Seconds())"}, "ttl: too-short", `"SET"`},
	{"milliseconds for seconds", plainLock, []string{`"PX"`, `"EX"`}, "ttl: too-long", `"SET"`},
	{"SET, and then PEXPIRE", plainLock, []string{
		`, "NX", "PX", l.ttl.Milliseconds()).Err()`, `, "NX").Err()`,
		"	return token, err\n", "	if err == nil {\n		err = l.client.PExpire(ctx, l.key, l.ttl).Err()\n	}\n	return token, err\n",
	}, "ttl: no-ttl", `"SET"`},
	{"one token for all", plainLock, []string{"rand.Text()", "service", "// Lock tries", "var service = rand.Text()\n\n// Lock tries"}, "ownership: shared-token", `"SET"`},
	{"one token for each client", renewedLock, []string{
		"token: rand.Text()", "token: l.token", "	ttl    time.Duration\n}", "	ttl    time.Duration\n	token  string\n}", "ttl: ttl}", "ttl: ttl, token: rand.Text()}",
	}, "ownership: stale-release", "deleteIfMine.Run"},
	{"a renewer that outlives the release", renewedLock, []string{"	s.stop()\n	s.renewer.Wait()\n", ""}, "load: after-release", "renewIfMine.Run"},
	{"a renewer that is never started", renewedLock, []string{"	s.renewer.Go(func() { s.renew(ctx) })\n", ""}, "renewal: stopped", `"SET"`},
	{"a renewer that comes too late", renewedLock, []string{"	pause := s.locker.ttl / 3\n", "	pause := s.locker.ttl\n"}, "renewal: stopped", `"SET"`},
}

// maxBugLines is how many lines the report of one bug may take.
const maxBugLines = 30

var (
	bugEntry = regexp.MustCompile(`(?ms)^ +BUG  .*?^ +Replay: .*?$`)
	// firstBug matches from the headline to the source line and the cause of the first entry.
	firstBug = regexp.MustCompile(`\A--- FAIL: .*\n.*: FAILED  .*\n *\n +BUG  .*\n` +
		` +(?:key set )?at (?:internal/renewed/)?lock\.go:(\d+) .*\n(?: +called by .*\n)* +VIOLATION ([a-z-]+: [a-z-]+)`)
)

// TestUsualMistakes verifies that go test reports the cause of a common bug first, with its
// source line, and that each bug fits on a screen.
func TestUsualMistakes(t *testing.T) {
	enterRoot(t)
	for _, m := range mistakes {
		t.Run(m.name, func(t *testing.T) {
			overlay, source := m.made(t)
			out, ok := goTest(t, filepath.Dir(m.file), m.testArgs(overlay)...)
			if ok {
				t.Error("the test passed")
			}
			for _, entry := range bugEntry.FindAllString(out, -1) {
				if n := strings.Count(entry, "\n") + 1; n > maxBugLines {
					t.Errorf("a bug takes %d lines, want at most %d", n, maxBugLines)
				}
			}
			if first := firstBug.FindStringSubmatch(out); first == nil || first[2] != m.cause {
				t.Errorf("%q is not reported first, with its source line", m.cause)
			} else if n, _ := strconv.Atoi(first[1]); !strings.Contains(source[n-1], m.line) {
				t.Errorf("line %d is blamed, which is %q", n, source[n-1])
			}
			if t.Failed() {
				t.Log("\n" + out)
			}
		})
	}
}

// testArgs returns the arguments of go test. The test of the renewing lock is skipped by -short.
func (m mistake) testArgs(overlay string) []string {
	args := []string{"-count=1", "-run", "^TestLocker$", "-overlay", overlay}
	if m.file != renewedLock && !needs.Long() {
		args = append(args, "-short")
	}
	return append(args, ".")
}

// made writes the lock with the mistake, and gives the overlay for it and its lines.
func (m mistake) made(t *testing.T) (overlay string, source []string) {
	t.Helper()
	path, err := filepath.Abs(m.file)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	code := string(text)
	for i := 0; i < len(m.change); i += 2 {
		if n := strings.Count(code, m.change[i]); n != 1 {
			t.Fatalf("%q is %d times in %s", m.change[i], n, m.file)
		}
		code = strings.Replace(code, m.change[i], m.change[i+1], 1)
	}
	dir := t.TempDir()
	changed := filepath.Join(dir, "lock.go")
	replace, err := json.Marshal(map[string]map[string]string{"Replace": {path: changed}})
	if err != nil {
		t.Fatal(err)
	}
	overlay = filepath.Join(dir, "overlay.json")
	for name, text := range map[string]string{changed: code, overlay: string(replace)} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return overlay, strings.Split(code, "\n")
}
