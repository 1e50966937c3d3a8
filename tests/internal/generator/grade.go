package generator

import (
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/tests/internal/generator/model"
	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

// Verdict is what holdfast has answered. A pass has neither causes nor a reason.
type Verdict struct {
	// Causes are the causes of the findings that fail the test.
	Causes []string
	// Unknown is the reason why there is neither a pass nor a finding.
	Unknown string
}

// Fails reports whether the test has found a bug.
func (v Verdict) Fails() bool { return len(v.Causes) > 0 }

func (v Verdict) String() string {
	switch {
	case v.Fails():
		return strings.Join(v.Causes, " ")
	case v.Unknown != "":
		return "unknown: " + v.Unknown
	}
	return "passed"
}

// Grade is how a verdict compares with the known answer.
type Grade string

// The grades.
const (
	Right     Grade = "right"
	Accused   Grade = "accused"
	FalsePass Grade = "false-pass"
	Unknown   Grade = "unknown"
	// WrongCause means that a cause is neither the planted bug nor one of its consequences.
	WrongCause Grade = "wrong-cause"
	// Vague means that the test fails, but no cause names the planted bug.
	Vague Grade = "vague"
	// OtherCause means that the program and its base get different names for the planted bug.
	OtherCause Grade = "other-cause"

	// Unconfirmed means that the model finds no harm in the planted bug, so the program is left out.
	Unconfirmed Grade = "unconfirmed"
	// Mislabelled means that the model finds harm although no bug was planted. That is a bug of the generator.
	Mislabelled Grade = "mislabelled"
)

// undetermined are the causes that only state that the invariant breaks.
var undetermined = []string{"race", "interrupted"}

// Result is a program with its verdict.
type Result struct {
	Spec    program.Spec
	Harm    model.Harm
	Verdict Verdict
	Grade   Grade
	// Disagrees is true if the program's base has another verdict, or none of the same causes.
	Disagrees bool
}

func (r Result) String() string {
	return fmt.Sprintf("%s %s (model: %s; holdfast: %s)", r.Grade, r.Spec, r.Harm, r.Verdict)
}

// Grader grades one kind of search. It searches each program only once.
type Grader struct {
	search  func(program.Spec) Verdict
	results map[program.Spec]Result
	harms   map[program.Spec]model.Harm
}

// NewGrader returns a grader for a search.
func NewGrader(search func(program.Spec) Verdict) *Grader {
	return &Grader{search: search, results: map[program.Spec]Result{}, harms: map[program.Spec]model.Harm{}}
}

// With returns a grader for another search, which shares the answers of the model.
func (g *Grader) With(search func(program.Spec) Verdict) *Grader {
	other := NewGrader(search)
	other.harms = g.harms
	return other
}

// Grade compares a program's verdict with the known answer, and with the verdict of its base.
func (g *Grader) Grade(s program.Spec) Result {
	r := g.GradeAlone(s)
	if r.Grade == Unconfirmed {
		return r
	}
	base := g.GradeAlone(s.Base())
	switch {
	case base.Grade == Unconfirmed:
	case r.Verdict.Fails() && base.Verdict.Fails():
		r.Disagrees = !overlap(r.Verdict.Causes, base.Verdict.Causes)
	default:
		r.Disagrees = r.Grade != base.Grade
	}
	if r.Disagrees && r.Grade == Right && base.Grade == Right {
		r.Grade = OtherCause
	}
	return r
}

// GradeAlone compares a program's verdict only with the known answer.
func (g *Grader) GradeAlone(s program.Spec) Result {
	if r, ok := g.results[s]; ok {
		return r
	}
	if g.harms[s] == "" {
		g.harms[s] = model.Judge(s).Harm
	}
	r := Result{Spec: s, Harm: g.harms[s]}
	switch hasBug, doesHarm := s.Bug != program.None, r.Harm != model.Harmless; {
	case hasBug && !doesHarm:
		r.Grade = Unconfirmed
	case doesHarm && !hasBug:
		r.Grade = Mislabelled
	default:
		r.Verdict = g.search(s)
		r.Grade = GradeOf(s, r.Verdict)
	}
	g.results[s] = r
	return r
}

// GradeOf compares a verdict with the bug that was planted.
func GradeOf(s program.Spec, v Verdict) Grade {
	bug, hasBug := program.Bugs[s.Bug]
	truthful := slices.Concat(bug.Causes, bug.Consequences, undetermined)
	switch {
	case v.Unknown != "":
		return Unknown
	case !hasBug && v.Fails():
		return Accused
	case !hasBug:
		return Right
	case !v.Fails():
		return FalsePass
	case slices.ContainsFunc(v.Causes, func(cause string) bool { return !slices.Contains(truthful, cause) }):
		return WrongCause
	case !overlap(v.Causes, bug.Causes):
		return Vague
	}
	return Right
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(s string) bool { return slices.Contains(b, s) })
}

// Shrink returns a program with the same grade and causes, from which no single value can be left out.
func (g *Grader) Shrink(r Result) Result {
	for _, s := range simplifications(r.Spec) {
		if s.Conflict() != "" || !slices.Equal(g.GradeAlone(s).Verdict.Causes, r.Verdict.Causes) {
			continue
		}
		if simpler := g.Grade(s); simpler.Grade == r.Grade {
			return g.Shrink(simpler)
		}
	}
	return r
}

// simplifications returns the programs with the same bug and fewer values. Most wrong verdicts need only one value,
// so those programs come first.
func simplifications(s program.Spec) []program.Spec {
	bare := program.Lookup("bug").Set(program.Default(), s.Bug)
	var withOne, withoutOne []program.Spec
	for _, d := range program.Dimensions {
		values := d.Of(s)
		if d.Name == "bug" || values[0] == d.Values[0] {
			continue
		}
		if d.Neutral {
			withOne = append(withOne, d.Set(bare, values...))
		}
		withoutOne = append(withoutOne, d.Set(s, d.Values[0]))
		for _, value := range values {
			withoutOne = append(withoutOne, d.Set(s, value))
		}
	}
	return slices.DeleteFunc(append(withOne, withoutOne...), func(other program.Spec) bool { return other == s })
}
