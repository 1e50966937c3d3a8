package search

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/text"
)

// whyUnknown returns why the search has no verdict, if it has none.
func (s *state) whyUnknown() reason {
	// A failing search needs no evidence for a pass. A finding that the baseline accepts still leaves a pass to be
	// justified, unless it occurred without a fault and so ended the search.
	hasEndedSearch := func(f *finding.Finding) bool { return s.counts(f) && f.Plan.IsCalm() }
	switch {
	case s.problem != nil:
		return s.problemReason
	case s.abandoned && s.ctx.Err() != nil:
		return because(Interrupted)
	case s.abandoned:
		return because(BudgetSpent, text.Count(s.runs, "run"))
	case s.hasFailed(), slices.ContainsFunc(s.findings, hasEndedSearch):
		return reason{}
	}
	return s.missingEvidence()
}

// missingEvidence returns why a search without findings has shown nothing, if that is so.
func (s *state) missingEvidence() reason {
	planned := s.coverage.Struck() + s.coverage.Missed
	mayBeEmptyShard := s.Shards > 1 && s.coverage.Requests > 0
	mayExtendElsewhere := s.Shards > 1 && !s.takeovers.refused
	switch {
	case s.unproven.isSet():
		return s.unproven
	case len(s.LockKeys) > 0 && len(s.profile.Locks) == 0:
		return because(LockKeyUnmatched)
	case s.figures[finding.FigureTaken] == 0 && (s.unchecked || s.figures[finding.FigureContended] == 0):
		return s.whyNoLock()
	case s.doubt.isSet():
		return s.doubt
	case s.figures[finding.FigureMatched] == 0:
		return because(OnceUnmatched, s.sample)
	case s.figures[finding.FigureChanged] == 0 && !s.unchecked:
		return because(DataUnchanged, s.sample)
	case s.figures[finding.FigureContended] == 0:
		return because(NoContention)
	case s.Only == nil && planned == 0 && !mayBeEmptyShard:
		return because(NoFaults)
	case s.Only == nil && s.takeovers.cutShort > 0 && s.takeovers.possible == 0 && !mayExtendElsewhere:
		return because(NoTakeover, format.Seconds(s.profile.Lease()))
	case s.coverage.Missed > s.coverage.Struck():
		return because(FaultsMissed, s.coverage.Missed, planned)
	}
	return reason{}
}

func (s *state) whyNoLock() reason {
	switch {
	case s.wroteKeys:
		return because(UnrecognizedLock)
	case s.profile.Workload == trace.Service:
		return cmp.Or(s.doubt, s.withDirections(because(NoLockInHandler, s.sample)))
	}
	return s.withDirections(because(NoLock))
}

// withDirections adds to a reason how the program finds the servers of the deployment.
func (s *state) withDirections(r reason) reason {
	r.text = s.Deployment.WithDirections(r.text)
	return r
}

// weighEvidence finds out from the runs without faults whether a holder does its work, and whether
// the invariant looks at that work. The first run has one worker.
func (s *state) weighEvidence(runs []*outcome) {
	alone := runs[0]
	worked := slices.ContainsFunc(runs, func(o *outcome) bool { return s.examine(o).DidWork() })
	isBlind := !slices.ContainsFunc(runs, func(o *outcome) bool { return !o.Blind })
	hasKnownLock := s.profile.HasLikelyLock() || len(s.LockKeys) > 0 || s.learner.UsesDatabaseLock()
	switch failure := cmp.Or(s.requestsFail(runs), s.holdersFail(runs)); {
	case failure.isSet() && !worked:
		s.unproven = cmp.Or(s.unproven, failure)
	case failure.isSet(): // faults may still damage the work that is done
		s.doubt = failure
	case isBlind:
		s.doubt = because(BlindCheck)
	case alone.Unchecked && s.Workers > 1 && !hasKnownLock:
		s.doubt = because(IgnoredLock)
	case alone.Unchecked:
		s.omit(NoInvariant)
	}
	if slices.ContainsFunc(runs, s.mayHaveLeaseRow) {
		s.omit(LeaseRowExpiry)
	}
	s.sample = sampleOutput(runs)
	if s.examine(alone).MayBeBuffered() {
		s.omit(BufferedOutput)
	}
}

// mayHaveLeaseRow also counts a run that compares times with the database's clock, as such a lease does.
func (s *state) mayHaveLeaseRow(o *outcome) bool {
	return o.VirtualDatabaseClock || len(facts.Examine(o.Trace, s.profile).HoldsIn(facts.LeaseRow)) > 0
}

// sampleOutput describes what the workers print, by the last lines of the first run that has any.
func sampleOutput(runs []*outcome) string {
	const maxLines, maxLength = 3, 120
	for _, o := range runs {
		var lines []string
		for i := range o.Events {
			if e := &o.Events[i]; e.Kind == trace.Output && strings.TrimSpace(e.Shown) != "" {
				lines = append(lines, format.Shorten(e.Shown, maxLength))
			}
		}
		if len(lines) > 0 {
			return "they printed: " + strings.Join(lines[max(0, len(lines)-maxLines):], " | ")
		}
	}
	return "they printed nothing"
}

// holdersFail returns the program's error if one worker alone fails, or if no holder of a lock
// ever gets through its work.
func (s *state) holdersFail(runs []*outcome) (failure reason) {
	if alone := runs[0]; alone.Exit(1).Status != 0 {
		return s.failureOf(alone, 1)
	}
	for _, o := range runs {
		f := s.examine(o)
		for _, h := range f.Holds {
			if o.Exit(h.Worker).Status == 0 && !printsException(f, h) {
				return reason{}
			}
			failure = cmp.Or(failure, s.failureOf(o, h.Worker))
		}
	}
	return failure
}

// printsException reports whether a holder prints a stack trace before it next takes the lock.
// Schedulers, threads and request handlers do so and go on.
func printsException(f *facts.Facts, h *facts.Hold) bool {
	until := f.NextAcquire(h)
	for i := h.Acquire; i < len(f.Events) && f.Events[i].At < until; i++ {
		if e := &f.Events[i]; e.Worker == h.Worker && e.Got(trace.Exception) {
			return true
		}
	}
	return false
}

// failureOf describes how a worker fails in a run without faults.
func (s *state) failureOf(o *outcome, worker int) reason {
	if s.profile.Workload == trace.Service {
		return because(RequestFails, describeResponses(o.Trace, worker), describeExit(o.Trace, worker))
	}
	return because(ProgramFails, describeExit(o.Trace, worker))
}

// describeExit returns the end of a sentence about a failing worker: its exit status and its last output.
func describeExit(t *trace.Trace, worker int) (ending string) {
	exit := t.Exit(worker)
	if exit.OfServer && !exit.Stopped {
		ending += ", and exits"
	}
	if exit.Status != 0 {
		ending += fmt.Sprintf(" (exit status %d)", exit.Status)
	}
	if output := t.LastLines(worker); output != "" {
		ending += ": " + format.OneLine(output)
	}
	return ending
}
