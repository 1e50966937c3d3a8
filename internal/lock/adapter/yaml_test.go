package adapter

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestWordsStayAsTheyWereWritten(t *testing.T) {
	var f File
	err := f.decode([]byte("# mine\n---\ncommand: [x, 1.10, 'a b']\nenv:\n  A: 010 # ten\n  B: True\n  C:\n  D: |-\n    d\n---\n# the end\n"))
	got, want := append(f.environment(), f.Command...), []string{"A=010", "B=True", "C=", "D=d", "x", "1.10", "a b"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("%q (%v), want %q", got, err, want)
	}
}

func TestAliasesInALockFile(t *testing.T) {
	var f File
	err := f.decode([]byte("about: &name orders\ncommand: [x, *name]\nenv: {A: *name, B: !!str b}\n"))
	if got := strings.Join(append(f.environment(), f.Command...), " "); err != nil || got != "A=orders B=b x orders" {
		t.Errorf("%q, %v", got, err)
	}
}

func TestDeclarationsReachTheSpec(t *testing.T) {
	var f File
	err := f.decode([]byte("command: x\nmin_hold: 1.5s\nkeys: ['lock:{$NAME}']\n"))
	if s := f.Spec(); err != nil || s.MinHold != 1500*time.Millisecond || !slices.Equal(s.DeclaredKeysOf("a"), []string{"lock:{a}"}) {
		t.Errorf("%v, %q (%v)", s.MinHold, s.DeclaredKeys, err)
	}
}

func TestFixedTTLIsBounded(t *testing.T) {
	for text, want := range map[string]time.Duration{"30s": 30 * time.Second, "1ns": 0, "25h": 0} {
		path := filepath.Join(t.TempDir(), "lock.yaml")
		if err := os.WriteFile(path, []byte("command: sh\nfixed_ttl: "+text), 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := Load(path)
		if want == 0 && (err == nil || !strings.Contains(err.Error(), "out of range")) || want != 0 && (err != nil || f.Spec().FixedTTL != want) {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestTsxIsStartedWithoutItsLauncher(t *testing.T) {
	for line, want := range map[string]string{
		"node_modules/.bin/tsx lock.mts -v": "node --import tsx lock.mts -v",
		"tsx --tsconfig a.json lock.mts":    "tsx --tsconfig a.json lock.mts",
		"node lock.js":                      "node lock.js",
	} {
		f := File{Command: strings.Fields(line)}
		if got := strings.Join(f.arguments(), " "); got != want {
			t.Errorf("%s: got %s", line, got)
		}
	}
}
