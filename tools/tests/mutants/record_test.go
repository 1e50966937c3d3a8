// Package mutants tests the gate with mechanical mutants: small changes to locks that are made by rule.
//
// After a change to a lock, run this command, and replace each new mark "survives" in testdata by a reason:
//
//	go test -C tools -tags long -timeout 0 ./tests/mutants -update
package mutants

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const root = "../../.."

// The outcomes that need no reason.
const (
	// stopped is a mutant that fails the gate with a violation.
	stopped = "stopped"
	// unknown is a mutant that fails the gate without a verdict.
	unknown = "unknown"
	// unexplained is a survivor whose reason is not yet recorded.
	unexplained = "survives"
)

// onlyInFull follows the outcome of a mutant that the quick gate passes, and the whole gate does not.
const onlyInFull = ": only in full"

// reasons has the reasons for which a mutant may pass the gate. The manual defines them.
var reasons = []string{"harmless", "tuning", "error-kind", "context", "availability", "unused", "missed"}

// record has an outcome or a reason for each mutant of a lock, by name. A reason may be followed by a colon and a
// remark.
type record map[string]string

func recordPath(lock string) string { return filepath.Join("testdata", lock+".tsv") }

func readRecord(t *testing.T, lock string) record {
	t.Helper()
	text, err := os.ReadFile(recordPath(lock))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	r := record{}
	for line := range strings.Lines(string(text)) {
		name, outcome, _ := strings.Cut(strings.TrimSpace(line), "\t")
		r[name] = outcome
	}
	return r
}

func (r record) write(lock string) error {
	var text []byte
	for _, name := range slices.Sorted(maps.Keys(r)) {
		text = fmt.Appendf(text, "%s\t%s\n", name, r[name])
	}
	return os.WriteFile(recordPath(lock), text, 0o644)
}

// outcome returns what the gate does with a mutant, or "" if that is not recorded.
func (r record) outcome(name string) string {
	label, _, _ := strings.Cut(r[name], ":")
	if slices.Contains(reasons, label) {
		return unexplained
	}
	return label
}
