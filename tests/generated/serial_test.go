//go:build linux && (integration || long)

package generated

import (
	"fmt"
	"iter"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/testkit/usage"
	"github.com/holdfast-io/holdfast/tests/internal/generator"
	"github.com/holdfast-io/holdfast/tests/internal/generator/model"
	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

// The classes of programs under --serial.
const (
	correct  = "correct"
	repeated = "repeated effect or lost update"
	halved   = "half an update"
	misused  = "misuse without damage"
)

// answers counts the verdicts of one class.
type answers struct{ failed, unknown, passed int }

func (a answers) total() int { return a.failed + a.unknown + a.passed }

func (a answers) with(v generator.Verdict) answers {
	switch {
	case v.Fails():
		a.failed++
	case v.Unknown != "":
		a.unknown++
	default:
		a.passed++
	}
	return a
}

func (a answers) String() string {
	return fmt.Sprintf("%d fail, %d are unknown, %d pass", a.failed, a.unknown, a.passed)
}

func classOf(r generator.Result) string {
	switch {
	case r.Spec.Bug == program.None:
		return correct
	case r.Harm != model.Damage:
		return misused
	case r.Spec.LeavesHalfAnUpdate():
		return halved
	}
	return repeated
}

// countSerialVerdicts gives n programs a quick search. It demands that no correct program fails, and that --serial
// hides no bug that is found without any invariant.
func (t tester) countSerialVerdicts(specs iter.Seq[program.Spec], n int) map[string]answers {
	g, counts := t.grader(mode{quick: true, first: true}), map[string]answers{}
	for r := range sample(g.GradeAlone, specs, n) {
		class := classOf(r)
		counts[class] = counts[class].with(r.Verdict)
		printIfWrong(class, g, r)
		if r.Grade == generator.Accused || r.Grade == generator.Mislabelled {
			t.Error(r)
		}
		bare := r.Spec
		bare.Invariant = program.None
		if class != correct && !r.Verdict.Fails() && g.GradeAlone(bare).Verdict.Fails() {
			t.Errorf("--serial hides a bug: %s", showCommand(r.Spec))
		}
	}
	return counts
}

// TestFixedSerialPrograms takes one program in a few, so that its small sample has many families.
func TestFixedSerialPrograms(test *testing.T) {
	const programs, stride = 24, 5
	t := newTester(test)
	var specs []program.Spec
	draws := 0
	for s := range generator.SerialPrograms(fixedSeed) {
		draws++
		if draws > programs*stride {
			break
		}
		if draws%stride == 0 {
			specs = append(specs, s)
		}
	}
	counts := t.countSerialVerdicts(slices.Values(specs), programs)
	if a := counts[repeated]; a.passed > 0 || a.failed <= a.unknown || counts[correct].passed == 0 {
		t.Errorf("got %+v", counts)
	}
}

// TestSerialRates prints the verdicts that programs get with --serial in place of their check.
func TestSerialRates(test *testing.T) {
	t := newTester(test)
	began := usage.CPU()
	counts := t.countSerialVerdicts(t.selection(generator.SerialPrograms), *programsFlag)
	t.printAnswers(counts, usage.CPU()-began)
	if a := counts[repeated]; 100*a.passed > quickTolerance*a.total() {
		t.Errorf("%d of %d programs with damage pass, want at most %d%%", a.passed, a.total(), quickTolerance)
	}
}

// TestSerialWithLogs demands that a log neither accuses a correct program nor hides a bug. A program with a wrong
// verdict gets a second search, without its log.
func TestSerialWithLogs(test *testing.T) {
	t := newTester(test)
	began := usage.CPU()
	g, counts := t.grader(mode{quick: true, first: true}), map[string]answers{}
	for logged := range sample(g.GradeAlone, t.selection(generator.LoggingPrograms), *programsFlag) {
		class := classOf(logged)
		counts[class] = counts[class].with(logged.Verdict)
		if logged.Verdict.Unknown == "" && logged.Verdict.Fails() == (class != correct) {
			continue
		}
		silent := g.GradeAlone(withoutLog(logged.Spec))
		fmt.Printf("%s: %s\n  without the log: %s\n", class, logged, silent.Grade)
		if class == correct && logged.Verdict.Fails() {
			t.Errorf("a correct program fails: %s", showCommand(logged.Spec))
		}
		if logged.Grade == generator.FalsePass && silent.Grade != generator.FalsePass {
			t.Errorf("a log hides a bug: %s", showCommand(logged.Spec))
		}
	}
	t.printAnswers(counts, usage.CPU()-began)
}

// withoutLog returns the same program without its log. It stays a command, as every program with a log is.
func withoutLog(s program.Spec) program.Spec {
	s.Log = program.None
	if s.Form == program.Function {
		s.Form = program.Command
	}
	return s
}

func (t tester) printAnswers(counts map[string]answers, cost time.Duration) {
	if len(counts) == 0 {
		t.Fatal("no program with a known answer was selected")
	}
	for _, class := range []string{repeated, halved, misused, correct} {
		if count, ok := counts[class]; ok {
			fmt.Printf("%s: %s\n", class, count)
		}
	}
	fmt.Printf("They took %.0f CPU seconds\n", cost.Seconds())
}

// TestCorrectWithoutInvariant demands that no correct command fails the test that needs no flag.
func TestCorrectWithoutInvariant(test *testing.T) {
	t := newTester(test)
	began := usage.CPU()
	g := t.grader(mode{quick: true, first: true})
	var count answers
	for r := range sample(g.GradeAlone, t.selection(correctCommands), *programsFlag) {
		count = count.with(r.Verdict)
		printIfWrong(correct, g, r)
		if r.Verdict.Fails() {
			t.Errorf("a correct program fails: %s", showCommand(r.Spec))
		}
	}
	t.printAnswers(map[string]answers{correct: count}, usage.CPU()-began)
}

// correctCommands returns the correct programs of a seed as commands without an invariant.
func correctCommands(seed uint64) iter.Seq[program.Spec] {
	return func(yield func(program.Spec) bool) {
		for s := range generator.SerialPrograms(seed) {
			s = withoutLog(s)
			s.Invariant = program.None
			if s.Bug == program.None && !yield(s) {
				return
			}
		}
	}
}
