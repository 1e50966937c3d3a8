package finding

import (
	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/schedule"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
)

// Finding is a failing run.
type Finding struct {
	Run  judge.Run
	Plan plan.Plan
	// Cause and Timeline are set by [Finding.Illustrate]. They may be empty for a design limit that does not
	// fail the test.
	Cause    causes.ID
	Timeline []checker.Step
	diagrams schedule.Diagrams
}

// Violation returns what the finding shows.
func (f *Finding) Violation() checker.Found { return f.Run.Checks[0].Violations[0] }

// Kind returns the kind of the finding in reports and baselines.
func (f *Finding) Kind() causes.ID { return causes.ID(f.Run.Checks[0].Kind) }

// SetKind changes the kind. The title stays.
func (f *Finding) SetKind(kind causes.ID) {
	result := &f.Run.Checks[0]
	result.Kind = string(kind)
	result.Violations[0].Kind = string(kind)
}

// Message returns what the invariant has reported, or "" if the invariant holds.
func (f *Finding) Message() string { return f.Run.Checks[0].Reason }

// IsBug reports whether the finding is a bug, and no design limit.
func (f *Finding) IsBug() bool { return f.Violation().Severity == checks.Bug }

// Entry returns the finding's entry in a baseline.
func (f *Finding) Entry() judge.Finding {
	return judge.Finding{
		Lock: f.Run.Lock, Scenario: f.Run.Scenario, Check: judge.InvariantCheck, Kind: string(f.Kind()),
	}
}

// Illustrate adds the cause, the timeline and the diagrams, given the facts of the finding's run.
func (f *Finding) Illustrate(run *facts.Facts) {
	d := causes.Diagnose(run)
	steps := schedule.Run{Facts: run, Evidence: d.Evidence}
	f.Cause, f.Timeline, f.diagrams = d.Cause.ID, steps.Timeline(), steps.Diagrams()
}
