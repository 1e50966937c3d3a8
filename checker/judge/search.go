package judge

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

// Symptom is one thing that went wrong in a run of a fault search.
type Symptom struct {
	Check, Kind string
	Severity    checks.Severity
	Violation   checker.Found
	// Stack is the stack trace of a crash or a leak.
	Stack string
}

// Name identifies the symptom over all runs.
func (s Symptom) Name() string { return checks.Name(s.Check, s.Kind) + " " + string(s.Severity) }

// SearchPlan is what judging a run of a fault search needs to know of its plan.
type SearchPlan struct {
	// MayRefuse is true if the plan has a parameter that the lock may reject.
	MayRefuse bool
	// Reconfigures is true if it builds the lock with a valid configuration other than the search's own.
	Reconfigures bool
	// Drawn is true if its workload and faults are random.
	Drawn bool
	// Directed is true if it was built to show one kind of bug. Other plans show the limits that its fault runs into.
	Directed bool
	// Usual has the names of the symptoms that occur without any fault, and so are not the plan's.
	Usual map[string]bool
}

// Assessment is what a run counts for in a fault search.
type Assessment struct {
	// Symptoms are those that count, most severe first.
	Symptoms []Symptom
	// Excused is true if no lock can avoid them.
	Excused bool
	// Refused is true if the lock correctly rejected its parameters.
	Refused bool
	// Failure describes why the run proves nothing, for a reason unrelated to the lock.
	Failure string
}

// Assess judges a run of the plan. Symptoms that no lock can avoid count only if the run has no
// others, and then the run is excused.
func (p SearchPlan) Assess(r Run) Assessment {
	if p.Reconfigures && r.Refusal != "" {
		return Assessment{Refused: true}
	}
	a := Assessment{Symptoms: symptomsOf(r)}
	a.Refused = p.MayRefuse && (r.Failure == FailureNotBuilt || r.Error == "" && Grants(r) == 0 && len(a.Symptoms) == 0)
	if !a.Refused {
		a.Failure = r.Error
	}
	for _, c := range r.Checks {
		proves := c.Verdict != checker.Error && (c.Name != checks.Assumptions || c.Verdict != checker.Unknown)
		if c.Applies && !proves && a.Failure == "" {
			a.Failure = c.Name + ": " + c.Reason
		}
	}
	a.Symptoms = slices.DeleteFunc(a.Symptoms, func(s Symptom) bool {
		ignoresDeadline := s.Check == checks.Deadline && s.Violation.Fault == ""
		onlyBugs := p.Drawn || p.Directed && !ignoresDeadline // several faults may cost any lock its availability
		return p.Usual[s.Name()] || onlyBugs && s.Severity != checks.Bug
	})
	own := slices.DeleteFunc(slices.Clone(a.Symptoms), func(s Symptom) bool { return Waived(s.Violation, InSearch) })
	if len(own) > 0 {
		a.Symptoms = own
	} else {
		a.Excused = len(a.Symptoms) > 0
	}
	return a
}

// Regresses reports whether the run of a saved plan shows a bug, or the symptom that it was saved for.
func (a Assessment) Regresses(saved Symptom) bool {
	return !a.Excused && slices.ContainsFunc(a.Symptoms, func(s Symptom) bool {
		return s.Severity == checks.Bug || s.Check == saved.Check && s.Kind == saved.Kind && s.Severity == saved.Severity
	})
}

func symptomsOf(r Run) []Symptom {
	var all []Symptom
	for _, c := range Parts(r.Checks) {
		s := Symptom{Check: c.Name, Kind: KindOf(c), Violation: Representative(c)}
		s.Severity = SeverityOf(c.Name, s.Violation)
		if c.Name == checks.Conduct {
			s.Stack = c.Reason
		}
		if !Waived(s.Violation, Omitted) {
			all = append(all, s)
		}
	}
	for _, leak := range r.Leaks { // the search's files and baselines name the check as they do the kind
		all = append(all, Symptom{Check: LeakKind, Kind: LeakKind, Stack: leak, Severity: checks.Bug, Violation: checker.Found{Summary: FirstLine(leak)}})
	}
	return all
}

// Grants returns the number of successful acquires in a run.
func Grants(r Run) float64 {
	c, _ := resultOf(r, checks.Coverage)
	return c.Figures["acquires_before"] + c.Figures["acquires_during"] + c.Figures["acquires_after"]
}
