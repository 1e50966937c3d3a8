//go:build integration

package sim

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// scriptSamples are the scripts in testdata.
func scriptSamples(t *testing.T) []string {
	t.Helper()
	b, err := os.ReadFile("testdata/scripts.txt")
	if err != nil {
		t.Fatal(err)
	}
	var out []string
	for line := range strings.Lines(string(b)) {
		line = strings.TrimSuffix(line, "\n")
		if line != "" && !strings.HasPrefix(line, "--") {
			out = append(out, strings.ReplaceAll(line, `\N`, "\n"))
		}
	}
	return out
}

// TestScriptsAsRealRedis runs all samples on a sim node and on a redis-server.
func TestScriptsAsRealRedis(t *testing.T) {
	for _, protocol := range []string{"2", "3"} {
		t.Run("RESP"+protocol, func(t *testing.T) {
			p := newPair(t)
			if d := p.do("HELLO", protocol); d != "" {
				t.Fatal(d)
			}
			different := 0
			for _, script := range scriptSamples(t) {
				if d := p.do("EVAL", script, "2", "k1", "k2", "a1", "17"); d != "" {
					t.Error(d)
					different++
				}
			}
			t.Logf("%d scripts and their replies compared, %d differences", p.compared, different)
		})
	}
}

// kinds maps the words with which the scripts in testdata declare their parameters.
var kinds = map[string]part{
	"string": str, "counter": num, "hash": hash, "zset": zset, "list": list, "channel": one("channel"),
	"token": one("token-1", "token-1", "token-1", "token-2", ""), "ms": millis, "seconds": one("1", "2", "10", "0", "-1"), "now": instant,
	"small": one("1", "1", "2", "3", "0", "-1"), "flag": one("0", "1"), "word": one("yes", "no"), "publish": one("publish", "PUBLISH"),
}

// lockScripts are what locks of other languages send. Each script is ours, with the
// commands, the arguments and the replies of theirs, below a line such as
//
//	--- name string hash : token ms
func lockScripts(t *testing.T) []scriptCall {
	t.Helper()
	files, err := filepath.Glob("testdata/locks/*.lua")
	if err != nil || len(files) == 0 {
		t.Fatalf("no scripts of locks: %v", err)
	}
	var out []scriptCall
	for _, f := range files {
		b, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		for _, section := range strings.Split(string(b), "--- ")[1:] {
			head, source, _ := strings.Cut(section, "\n")
			keys, argv, _ := strings.Cut(head, " : ")
			call := scriptCall{source: source}
			for _, word := range strings.Fields(keys)[1:] {
				call.keys = append(call.keys, kindOf(t, f, word))
			}
			for word := range strings.FieldsSeq(argv) {
				call.argv = append(call.argv, kindOf(t, f, word))
			}
			out = append(out, call)
		}
	}
	return out
}

func kindOf(t *testing.T, file, word string) part {
	t.Helper()
	p, ok := kinds[word]
	if !ok {
		t.Fatalf("%s: there is no kind %q", file, word)
	}
	return p
}
