//go:build linux && integration

package verdicts

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/lock/catalogue"
	"github.com/holdfast-io/holdfast/internal/testkit/golden"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
)

// recordDir has a file with the findings of each lock, below testdata.
const recordDir = "record"

// recorded returns every lock that the record has.
func (all table) recorded() table {
	locks := all.of(known.Mutant, known.GoLock, known.Adapter)
	for _, lock := range catalogue.Everything() {
		if !slices.ContainsFunc(locks, func(e known.Entry) bool { return e.Lock == lock.Name }) {
			locks = append(locks, known.Entry{Kind: known.BuiltIn, Name: lock.Name, Lock: lock.Name})
		}
	}
	return locks
}

var notInFileName = regexp.MustCompile(`[^a-z0-9+]+`)

func recordFile(e known.Entry) string {
	name := strings.Trim(notInFileName.ReplaceAllString(strings.ToLower(e.Name), "-"), "-")
	return path.Join(recordDir, string(e.Kind), name+".txt")
}

// sampling has, for each kind, one in how many gates CI runs. All of them take over half a CPU hour.
var sampling = map[known.Kind]uint32{known.Mutant: 3, known.BuiltIn: 5, known.GoLock: 8, known.Adapter: 7}

// TestRecord runs the whole gate for each lock, and compares all of its findings with the record. After a change to a
// check, a lock or the search, rewrite the record and read its diff:
//
//	go test -tags integration,long -timeout 0 ./tests/verdicts -run TestRecord -update
func TestRecord(t *testing.T) {
	load(t).recorded().each(t, func(t *testing.T, e known.Entry) {
		if lock, _ := catalogue.Find(e.Lock); lock.Store != "" {
			needs.LongOnly(t, "each of its hundreds of runs starts real servers")
		}
		needs.Sampled(t, sampling[e.Kind])
		if e.Kind == known.Adapter {
			needAdapters(t)
		}
		golden.Check(t, recordFile(e), describeFindings(wholeGate(t, e)))
	})
}

func TestRecordHasOneFileForEachLock(t *testing.T) {
	var want []string
	for _, e := range load(t).recorded() {
		want = append(want, recordFile(e))
	}
	got, err := fs.Glob(os.DirFS("testdata"), recordDir+"/*/*")
	must(t, err)
	slices.Sort(want)
	if !slices.Equal(slices.Sorted(slices.Values(got)), want) {
		t.Errorf("the record has the files\n%q\nwant\n%q", got, want)
	}
}

// TestRecordHasTheKnownAnswers keeps a rewritten record from accepting a false accusation or a missed bug.
func TestRecordHasTheKnownAnswers(t *testing.T) {
	for _, e := range load(t).of(known.GoLock, known.Adapter) {
		exitCode, _ := readRecord(t, e)
		// A baseline is not applied, and a named scenario may show more or less than the gate.
		hasOwnRuns := len(e.Config.Scenarios) > 0 || e.Subtests != ""
		isComparable := e.Config.Baseline == "" && !hasOwnRuns && e.Missed == ""
		hasPassed := exitCode == judge.ExitExpected
		if isComparable && hasPassed != e.Sound() {
			t.Errorf("%s has the exit code %d", e.ID(), exitCode)
		}
	}
	for _, e := range load(t).of(known.Mutant) {
		mutant, _ := catalogue.Find(e.Lock)
		original := known.Entry{Kind: known.BuiltIn, Name: mutant.TwinOf}
		if twin, _ := catalogue.Find(mutant.TwinOf); twin.Mutant {
			original.Kind = known.Mutant
		}
		_, bugs := readRecord(t, e)
		_, inherited := readRecord(t, original)
		own := slices.DeleteFunc(bugs, func(title string) bool { return slices.Contains(inherited, title) })
		wantsOwn := isBug(mutant) && !slices.Contains(hiddenBugs, e.Name) || slices.Contains(exposedBugs, e.Name)
		if hasOwn := len(own) > 0; hasOwn != wantsOwn {
			t.Errorf("%s has the severity %s, and the bugs that its original lacks are %q", e.Name, mutant.Severity, own)
		}
	}
}

// hiddenBugs are the mutants whose bug the gate lists under the title of a bug of their original.
var hiddenBugs = []string{
	"non-counting-reentrance", "reader-entry-stays", "refused-release-is-yes", "renewal-not-restarted",
	"waiter-forgotten", "waiter-left-in-queue", "writer-does-not-look",
}

// exposedBugs are the mutants that only cost availability, and whose gate still lists a bug that their original lacks.
var exposedBugs = []string{"evalsha-without-fallback", "redlock-release-only-yes"}

// readRecord returns the exit code of a lock's gate, and the titles of its bugs.
func readRecord(t *testing.T, e known.Entry) (exitCode int, bugs []string) {
	t.Helper()
	text := string(readFile(t, "testdata", recordFile(e)))
	_, err := fmt.Sscanf(text, "exit code %d", &exitCode)
	must(t, err)
	return exitCode, bugTitles(text)
}

func bugTitles(record string) (bugs []string) {
	for line := range strings.Lines(record) {
		if title, ok := strings.CutPrefix(line, "bug: "); ok {
			bugs = append(bugs, strings.TrimSpace(title))
		}
	}
	return bugs
}

// wholeGate runs the gate for a lock.
func wholeGate(t *testing.T, e known.Entry, env ...string) *judge.Report {
	t.Helper()
	args := []string{"gate", "--quiet", "--out=", "--format", "json"}
	env = append(env, "GOMAXPROCS=1")
	if e.Kind == known.GoLock {
		env = append(env, entryVariable+"="+e.ID())
	} else {
		args = append(args, "--lock", lockArgument(t, e))
	}
	o := command(t, t.TempDir(), env, args...)
	var report judge.Report
	if err := json.Unmarshal([]byte(o.Stdout), &report); err != nil {
		t.Fatalf("the gate has no result: %v\n%s", err, o.Output())
	}
	return &report
}

// describeFindings returns the text of a lock's record. It has no times and no counts, which any change would move.
func describeFindings(report *judge.Report) string {
	var text strings.Builder
	fmt.Fprintf(&text, "exit code %d\n", report.ExitCode)
	for _, d := range report.Defects {
		fmt.Fprintf(&text, "\n%s: %s\n  %s\n", d.Severity, d.Title, d.Name())
		if d.Steps != "" {
			fmt.Fprintf(&text, "  step: %s\n", strings.Join(d.Steps.Items(), " or "))
		}
		if s := d.Violation.Source; s != nil && len(s.Calls) > 0 {
			place, function, _ := strings.Cut(s.Calls[0], " ")
			fmt.Fprintf(&text, "  %s %s %s\n", s.Label, path.Base(place), function)
		}
	}
	return text.String()
}
