//go:build linux && (integration || long)

package generated

import (
	"fmt"
	"iter"
	"slices"
	"testing"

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

// knownAccusation is a correct program that fails. Two of its rounds fall into one second, and in work that recurs, a
// time in whole seconds is taken for the name of a period.
const knownAccusation = "bug=none,invariant=serial,length=instant,life=endless,payload=prose,store=hash," +
	"verify=yes,wait=poll"

// answers counts the verdicts of one class.
type answers struct{ failed, unknown, passed int }

func (a answers) total() int { return a.failed + a.unknown + a.passed }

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
		count := counts[class]
		switch {
		case r.Verdict.Fails():
			count.failed++
		case r.Verdict.Unknown != "":
			count.unknown++
		default:
			count.passed++
		}
		counts[class] = count
		printIfWrong(class, g, r)
		isAccused := r.Grade == generator.Accused || r.Grade == generator.Mislabelled
		if isKnown := r.Spec.String() == knownAccusation; isAccused != isKnown {
			t.Errorf("%s; is the known accusation: %v", r, isKnown)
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
	draw := generator.SerialPrograms
	if *logsFlag {
		draw = generator.LoggingPrograms
	}
	counts := t.countSerialVerdicts(t.selection(draw), *programsFlag)
	for _, class := range []string{repeated, halved, misused, correct} {
		a := counts[class]
		fmt.Printf("%s: %d fail, %d are unknown, %d pass\n", class, a.failed, a.unknown, a.passed)
	}
	fmt.Printf("They took %.0f CPU seconds\n", (usage.CPU() - began).Seconds())
	if len(counts) == 0 {
		t.Fatal("no program with a known answer was selected")
	}
	if a := counts[repeated]; 100*a.passed > quickTolerance*a.total() {
		t.Errorf("%d of %d programs with damage pass, want at most %d%%", a.passed, a.total(), quickTolerance)
	}
}
