package search

import (
	"cmp"
	"maps"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A rule sees only that an event has occurred in a failing run. An experiment shows whether the failure depends on
// that event: the plan runs again, with the event ruled out.

// maxExperiments bounds the runs that test one failure.
const maxExperiments = 4

// test runs the experiments for a failing run of a job, and returns the run that explains the failure. That is the
// same run, unless the invariant also breaks when its cause is ruled out. If the experiment for a design limit has no
// verdict, the search has none either.
func (c *confirmer) test(o *outcome, j Job) (*outcome, error) {
	chain := []*outcome{o}
	for last := o; last.diagnosis != nil && last.facts.IsDamaged(); {
		if len(chain) > maxExperiments {
			c.noteUntested(last)
			break
		}
		next, err := c.refute(last, j)
		if err != nil {
			return nil, err
		}
		if next == nil {
			break
		}
		chain, last = append(chain, next), next
	}
	final := chain[len(chain)-1]
	if final.isLimit() && o.diagnosis.StandsAlone && !c.program.weighsDamage {
		o.result().Violations[0].Summary += " The damage in this run has another cause, which is a design limit."
		return o, nil
	}
	// The first run that shows the final cause has the fewest changes.
	return chain[slices.IndexFunc(chain, final.hasSameCause)], nil
}

// refute returns a run that fails although the cause of another run is ruled out, or nil.
func (c *confirmer) refute(o *outcome, j Job) (*outcome, error) {
	var isNew bool
	j.Experiment, isNew = o.Experiment.With(o.diagnosis.Experiment)
	if !isNew {
		c.noteUntested(o)
		return nil, nil
	}
	if j.Experiment.Reverses() && !j.Fresh { // a reversal concerns two workers, so it waits for the shrunk plan
		return nil, nil
	}
	trial, err := c.executor.experiment(j)
	if err != nil {
		return nil, err
	}
	lacksDueWork, err := c.preventsDueWork(trial, o, j)
	switch {
	case err != nil:
		return nil, err
	case trial.provesNothing(), lacksDueWork:
		c.noteUntested(o)
		return nil, nil
	case c.lacksWork(trial, o):
		c.noteLessWork(o, trial)
		return nil, nil
	case !trial.IsBroken():
		c.evidence.limits.confirm(o.cause())
		return c.clearMarker(o, j)
	case trial.Experiment.Reverses() && trial.isLimit(): // the reversal's own delay may have ended a lease
		return nil, nil
	}
	return trial, nil
}

// lacksWork reports whether the check may fail in an experiment only because it demands work that the experiment
// has prevented. A key that never expires can keep the workers out.
func (c *confirmer) lacksWork(trial, original *outcome) bool {
	if !trial.IsBroken() || trial.PrintedTwice() || c.program.profile.Needed == 0 {
		return false
	}
	return !trial.facts.IsDamaged() || trial.facts.TotalWork() < original.facts.TotalWork()
}

// preventsDueWork reports whether the invariant may hold in an experiment only because some work has not become due
// while the database's clock was stopped. The failing run may have repeated work, so if it has done more, a run without
// the fault shows how much there is to do.
func (c *confirmer) preventsDueWork(trial, original *outcome, j Job) (bool, error) {
	work := trial.facts.TotalWork()
	switch {
	case !trial.Experiment.StopsDatabaseClock:
		return false, nil
	case trial.Unmatched, work < min(original.facts.TotalWork(), 1):
		return true, nil
	case trial.IsBroken(), work >= original.facts.TotalWork():
		return false, nil
	}
	j.Experiment, _ = original.Experiment.With(trace.Experiment{Omitted: trace.AnyEffect})
	control, err := c.executor.experiment(j)
	if err != nil {
		return false, err
	}
	return control.provesNothing() || work < control.facts.TotalWork(), nil
}

// clearMarker tests a marker whose expiry was necessary for a failure. Beside a real lock, such a key may only
// admit workers, as a rate limit does, and so be necessary for any failure. If the invariant holds when the key
// expires without the fault, clearMarker returns the same run with its next cause. Otherwise it returns nil.
func (c *confirmer) clearMarker(o *outcome, j Job) (*outcome, error) {
	markers := o.diagnosis.Experiment.Markers
	if len(markers) == 0 || len(o.Faults) == 0 || !c.program.profile.HasGuardingLease() {
		return nil, nil
	}
	j.Experiment, _ = o.Experiment.With(trace.Experiment{Omitted: trace.AnyEffect})
	control, err := c.executor.experiment(j)
	if err != nil || control.provesNothing() || control.IsBroken() || !control.facts.RecursAfterExpiry(markers) {
		return nil, err
	}
	cleared := *o.Trace
	cleared.Experiment, _ = o.Experiment.With(trace.Experiment{Cleared: markers})
	return c.executor.judge(o.plan, &cleared), nil
}

// hasSameCause reports whether two runs blame the same cause, key and line.
func (o *outcome) hasSameCause(other *outcome) bool {
	if o == other {
		return true
	}
	a, b := o.diagnosis.Experiment, other.diagnosis.Experiment
	sameKeys := slices.Equal(a.Leases, b.Leases) && slices.Equal(a.Markers, b.Markers)
	sameLine := slices.Equal(o.finding().Violation().Calls, other.finding().Violation().Calls)
	// A reversal cures only one of several equal races.
	return o.cause() == other.cause() && sameKeys && (sameLine || o.Experiment.Reverses())
}

// noteUntested rules out a pass if the experiment for a run's design limit has no verdict. That the limit explains
// other runs does not help, because this run may also show a bug.
func (c *confirmer) noteUntested(o *outcome) {
	if o.isLimit() {
		limits := &c.evidence.limits
		limits.untested = cmp.Or(limits.untested, c.whyUnproven(o))
		limits.doubt(o.cause(), limits.untested)
	}
}

// noteLessWork notes an experiment that has prevented work which the check demands. If the check misses nothing else,
// that is no worse than after a crash, provided that another experiment confirms the limit.
func (c *confirmer) noteLessWork(o, trial *outcome) {
	switch {
	case trial.facts.IsDamaged():
		c.noteUntested(o)
	case o.isLimit():
		c.evidence.limits.doubt(o.cause(), c.whyUnproven(o))
	}
}

func (c *confirmer) whyUnproven(o *outcome) reason {
	return because(UnprovenLimit, c.program.Replay(&o.plan)).shownBy(o)
}

// limitProofs is what the experiments have shown about the design limits.
type limitProofs struct {
	// causes has the limits whose experiment was due. The reason is not set once any experiment has confirmed one.
	causes map[causes.ID]reason
	// untested is for the first run whose experiment has no verdict.
	untested reason
}

func (l limitProofs) confirm(cause causes.ID) { l.causes[cause] = reason{} }

func (l limitProofs) doubt(cause causes.ID, why reason) {
	if _, isKnown := l.causes[cause]; !isKnown {
		l.causes[cause] = why
	}
}

// firstDoubt returns why some design limit may be a bug, or no reason.
func (l limitProofs) firstDoubt() reason {
	why := l.untested
	for _, cause := range slices.Sorted(maps.Keys(l.causes)) {
		why = cmp.Or(why, l.causes[cause])
	}
	return why
}

// notePossibleLocks remarks on the keys that would make a passing run fail if they were known to be locks.
func (c *confirmer) notePossibleLocks(o *outcome) {
	if o.diagnosis != nil {
		return
	}
	for _, remark := range causes.PossibleLocks(o.facts) {
		c.evidence.omit(PossibleLock, remark)
	}
}
