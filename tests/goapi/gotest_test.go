package goapi

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl/basic"
)

// never is a lock that refuses everybody.
type never struct{}

func (never) Acquire(context.Context) (holdfast.Lease, error) { return nil, errors.New("I never do") }

// TestScenariosFromFiles verifies that scenarios are read from files, and that their expectations are
// ignored.
func TestScenariosFromFiles(t *testing.T) {
	path := filepath.Join(t.TempDir(), "ours.yaml")
	text := "name: ours\nabout: Two clients.\nclients: 2\nlocks: [basic]\nexpect: {exclusion: overrun}\n"
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	holdfast.TestWith(t, holdfast.Config{Scenarios: []string{path}, Seeds: 1, New: basic.New})
}

func TestConfigurationErrors(t *testing.T) {
	for want, c := range map[string]holdfast.Config{
		`there is no suite "lease": leave Config.Suite out`: {Suite: "lease", New: basic.New},
		"slow-work":        {Scenarios: []string{"slow-wrok"}, New: basic.New},
		"no such file":     {Scenarios: []string{"./nowhere.yaml"}, New: basic.New},
		"keep one of them": {Suite: holdfast.SuiteAuto, Scenarios: []string{"calm"}, New: basic.New},
		"the lock could not be built: no config file":                 {New: func(holdfast.Env) (holdfast.Lock, error) { return nil, errors.New("no config file") }},
		"neither a lock nor an error":                                 {New: func(holdfast.Env) (holdfast.Lock, error) { return nil, nil }},
		"every acquire failed: I never do":                            {New: func(holdfast.Env) (holdfast.Lock, error) { return never{}, nil }},
		"this lock uses one node, n1, but is tested as a quorum lock": {Quorum: true, New: basic.New},
	} {
		if _, _, err := c.Look(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
