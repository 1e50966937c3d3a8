// Package verdicts runs the corpus of known answers in three tiers:
//
//	no tag       the witnesses of a sample of the locks in Go, the same runs of their twins, and stored histories
//	integration  every other witness, the short Go tests, and a sample of the record of each lock's whole gate
//	long         the whole search for every entry, and the whole record
//
// With -update, a search records the witness of each bug that it finds.
package verdicts

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/cli"
	"github.com/holdfast-io/holdfast/cli/builtin"
	"github.com/holdfast-io/holdfast/cli/servers"
	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
	"github.com/holdfast-io/holdfast/tests/internal/corpus"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
	"github.com/holdfast-io/holdfast/tests/internal/phasecount"
)

// Environment variables that select the role of a child process.
const (
	entryVariable   = "CORPUS_ENTRY"   // the ID of the entry that TestCorpus tests
	commandVariable = "CORPUS_COMMAND" // be the command holdfast
	hashVariable    = "CORPUS_HASH"    // give its lock a digest of each name
)

// root is the module's directory.
var root, _ = filepath.Abs("../..")

func TestMain(m *testing.M) {
	phasecount.Install()
	if os.Getenv(commandVariable) != "" {
		program().Main()
	}
	os.Exit(storetest.Run(m))
}

// program returns the command holdfast. If a lock of the corpus is selected, that is its only lock.
func program() cli.Program {
	for _, e := range corpus.GoEntries() {
		if e.ID() == os.Getenv(entryVariable) {
			e.Config.Name, e.Config.Baseline = "lock", ""
			if build := e.Config.New; os.Getenv(hashVariable) != "" {
				e.Config.New = func(env holdfast.Env) (holdfast.Lock, error) {
					env.Name = fmt.Sprintf("%.8x", sha256.Sum256([]byte(env.Name)))
					return build(env)
				}
			}
			return cli.Program{Locks: []holdfast.Config{e.Config}}
		}
	}
	return cli.Program{Catalogue: builtin.Locks(), Servers: servers.Real()}
}

// table is the corpus.
type table []known.Entry

func load(t *testing.T) table {
	t.Helper()
	all, err := corpus.Load(root)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// of returns the entries of some kinds.
func (all table) of(kinds ...known.Kind) table {
	return slices.DeleteFunc(slices.Clone(all), func(e known.Entry) bool { return !slices.Contains(kinds, e.Kind) })
}

// withWitness returns the entries whose bug holdfast finds.
func (all table) withWitness() table {
	return slices.DeleteFunc(slices.Clone(all), func(e known.Entry) bool { return e.Sound() || e.Missed != "" })
}

func (all table) find(t *testing.T, id string) known.Entry {
	t.Helper()
	i := slices.IndexFunc(all, func(e known.Entry) bool { return e.ID() == id })
	if i < 0 {
		t.Fatalf("the corpus has no entry %q", id)
	}
	return all[i]
}

// twin returns the sound twin of an entry, or nil if it has none.
func (all table) twin(t *testing.T, e known.Entry) *known.Entry {
	t.Helper()
	if e.Twin == "" {
		return nil
	}
	return new(all.find(t, known.Entry{Kind: e.Kind, Name: e.Twin}.ID()))
}

// each runs a subtest for each entry. Those that share no server run in parallel.
func (all table) each(t *testing.T, test func(*testing.T, known.Entry)) {
	for _, e := range all {
		t.Run(e.ID(), func(t *testing.T) {
			if e.App.Server == "" {
				t.Parallel()
			}
			test(t, e)
		})
	}
}

// quickSample are the locks whose witnesses the quick tests run. They are cheap, and differ in their kind of bug.
var quickSample = []string{
	"lock/release without an owner check", "lock/SET and then PEXPIRE", "lock/acquire leaves its key behind",
	"lock/renewer is never started", "lock/renewal dies quietly", "lock/released by the clock",
	"lock/subscribes too late", "lock/calls that are joined", "builtin/rwlock",
}

// TestCorpus runs the witnesses of quickSample. In a child process it is the test of one entry,
// as that entry's author would write it.
func TestCorpus(t *testing.T) {
	if id := os.Getenv(entryVariable); id != "" {
		e := table(corpus.GoEntries()).find(t, id)
		if e.Test != nil {
			e.Test(t)
		} else {
			holdfast.TestWith(t, e.Config)
		}
		return
	}
	all := load(t)
	for _, name := range goTestSample {
		all.withWitness().find(t, known.Entry{Kind: known.GoLock, Name: name}.ID())
	}
	var sample table
	for _, id := range quickSample {
		sample = append(sample, all.find(t, id))
	}
	all.testGoWitnesses(t, sample)
}

// testGoWitnesses runs the witnesses of some locks in Go.
func (all table) testGoWitnesses(t *testing.T, entries table) {
	for _, e := range entries {
		t.Run(e.ID(), func(t *testing.T) {
			if !replaysInProcess(e) {
				t.Parallel()
			}
			testLockWitness(t, e, all.twin(t, e))
		})
	}
}

// missingWitness returns the message for an entry that needs a witness and has none.
func missingWitness(e known.Entry) string {
	pattern := "TestSearch/" + regexp.QuoteMeta(e.ID()) + "$"
	return fmt.Sprintf("%s has no witness. Record it:\ngo test -tags long ./tests/verdicts -update -run %q", e.ID(), pattern)
}

func TestTableIsConsistent(t *testing.T) {
	all, seen, files := load(t), map[string]bool{}, map[string]bool{}
	for _, e := range all {
		if seen[e.ID()] {
			t.Errorf("%s is listed twice", e.ID())
		}
		seen[e.ID()], files[e.Witness.File] = true, true
		if _, err := regexp.Compile(e.Want.Finding); err != nil {
			t.Errorf("%s: %v", e.ID(), err)
		}
		switch needed := !e.Sound() && e.Missed == "" && e.Kind != known.GoTest; {
		case needed && !e.Witness.Exists():
			t.Error(missingWitness(e))
		case !needed && e.Witness.Exists():
			t.Errorf("%s has a witness but expects no finding: set Want, or delete the witness from %s", e.ID(), corpus.Testdata)
		}
		switch twin := all.twin(t, e); {
		case twin != nil && !twin.Sound():
			t.Errorf("the twin of %s is not sound", e.ID())
		case twin == nil && e.Kind == known.GoLock && !e.Sound():
			t.Errorf("%s has no twin", e.ID())
		}
	}
	// The other tests loop over these lists, and would pass if one were empty.
	for kind, least := range map[known.Kind]int{
		known.Application: 180, known.Mutant: 90, known.GoLock: 50,
		known.GoTest: 10, known.BuiltIn: 4, known.Adapter: 4,
	} {
		if n := len(all.of(kind)); n < least {
			t.Errorf("only %d entries of the kind %v were found, want at least %d", n, kind, least)
		}
	}
	plans, err := os.ReadDir(filepath.Join(root, corpus.PlanDir))
	if err != nil {
		t.Fatal(err)
	}
	for _, plan := range plans {
		if !files[plan.Name()] {
			t.Errorf("no witness uses the plan %s", plan.Name())
		}
	}
}
