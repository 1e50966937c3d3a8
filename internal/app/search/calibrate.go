package search

import (
	"cmp"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

const (
	// firstStop is how long one worker runs at first.
	firstStop = 5 * time.Minute
	// longestStop is how long a worker may run before it is taken for a program that never ends.
	longestStop = 70 * time.Minute
	// defaultFor is how long such a program then runs.
	defaultFor = 2 * time.Minute
)

// calmRuns are the runs without faults and without a forced order.
type calmRuns struct {
	// first is the first run of all, and alone is its last repetition. They have one worker.
	first, alone *outcome
	// otherCommands has one run for each further request command of a service, alone. The invariant
	// may need the work of another command, so these runs are not judged.
	otherCommands []*outcome
	// together has the runs with several workers. In the first run, all workers start at once.
	together []*outcome
}

// judged returns the runs by which the application is judged, beginning with the run of one worker.
func (c *calmRuns) judged() []*outcome { return slices.Concat([]*outcome{c.alone}, c.together) }

func (c *calmRuns) all() []*outcome { return slices.Concat(c.judged(), c.otherCommands) }

// calibrate runs the application without faults. It fills in the profile, adds any finding, and
// returns the requests at which faults are to be injected.
func (s *state) calibrate() ([]point, error) {
	c := &calmRuns{}
	err := inSequence(
		func() (err error) {
			c.alone, err = s.runAlone(c)
			return err
		},
		func() error { return s.calibrateShortcuts(c.alone) },
		func() error { return s.runOtherCommands(c) },
		func() error { return s.runTogether(c) },
		func() error { return s.requireReset(c) },
		func() error { return s.measureDemands(c) },
		func() error { return s.requireWorkingProgram(c.judged()) },
		func() error { return s.judgeCalmRuns(c.judged()) },
		func() error { return s.weighRequests(c) },
		func() error { return s.weighMatches(c.judged()) },
		s.tryExtension,
	)
	if err != nil {
		return nil, err
	}
	s.alone, s.planner.startup = c.alone, c.alone.Startup
	s.planner.handlesSIGTERM = slices.ContainsFunc(c.judged(), func(o *outcome) bool { return o.HandlesSIGTERM })
	for _, o := range c.all() {
		s.second.learn(o.Trace)
		usesDirectory := o.Any(func(e *trace.Event) bool { return e.Does(trace.Directory) })
		s.planner.usesDirectories = s.planner.usesDirectories || usesDirectory
	}
	return s.planner.workload().faultPoints(c), nil
}

// learn runs a job without faults and adds it to the profile.
func (s *state) learn(j Job) (*outcome, error) {
	if s.outOfTime() && !s.suspicious {
		return nil, errStop
	}
	o, err := s.observe(j)
	if err != nil {
		return nil, err
	}
	s.learner.Learn(o.Trace)
	s.unchecked = o.Unchecked
	s.wroteKeys = s.wroteKeys || o.Any(func(e *trace.Event) bool { return e.Kind == trace.Redis && e.Write })
	failsAlone := o.Workers == 1 && o.Exit(1).Status != 0
	s.suspicious = s.suspicious || failsAlone || o.kind() != ""
	if !o.IsBroken() && s.control == nil {
		s.control = &o.plan
	}
	return o, nil
}

// runAlone runs one worker until its run is the same every time, and finds out whether it ends.
func (s *state) runAlone(c *calmRuns) (*outcome, error) {
	first := plan.Plan{Starts: startTogether(1), Stop: cmp.Or(s.For, firstStop)}
	require := s.requireNoIdleServer
	if s.profile.Workload == trace.Service {
		first.Stop, require = max(s.For, firstStop), s.requireResponse
	}
	o, err := s.learn(Job{Plan: first, Fresh: true})
	if err != nil {
		return nil, err
	}
	c.first = o
	if err := require(o); err != nil {
		return nil, err
	}
	if o, err = s.detectEndless(o); err != nil {
		return nil, err
	}
	first.Stop = s.planner.stop
	// Reads of the files that the worker has written are now recorded too.
	if first.Stop != o.Stop || len(s.profile.Files) > 0 {
		if o, err = s.learn(Job{Plan: first, Fresh: true}); err != nil {
			return nil, err
		}
	}
	// Only the first start fills a cache. If reads of the cache counted as requests, a plan would
	// mean something else on a new machine.
	if len(o.Files) < len(s.profile.Files) {
		s.profile.Files = o.Files
		if o, err = s.learn(Job{Plan: first, Fresh: true}); err != nil {
			return nil, err
		}
	}
	s.profile.Constants = o.Constants
	s.profile.Pools = facts.Pools(o.Trace)
	s.profile.Work = s.examine(o).WorkOf(1)
	s.profile.Duration = o.LastActive(1)
	if s.profile.Workload == trace.Service {
		s.profile.Duration = facts.HandlingTime(o.Trace)
		if s.For == 0 {
			s.omit(PostponedWork)
		}
	}
	return o, nil
}

// detectEndless finds out whether a worker that was still running at the end of its run ever ends.
// It sets the time for which a worker runs, and returns the latest run.
func (s *state) detectEndless(o *outcome) (_ *outcome, err error) {
	mayRunLonger := s.For == 0 && len(o.Events)*int(longestStop/firstStop) < trace.MaxEvents/2
	if o.Exit(1).Stopped && mayRunLonger {
		longer := o.plan
		longer.Stop = longestStop
		if o, err = s.learn(Job{Plan: longer, Fresh: true}); err != nil {
			return nil, err
		}
	}
	s.planner.stop = o.Stop
	if !o.Exit(1).Stopped {
		return o, nil
	}
	if s.For > 0 {
		s.profile.Workload = trace.Endless
		return o, nil
	}
	// A program that only forgets to close its connections is not waiting for more work.
	tested := format.Seconds(o.LastActive(1))
	if o.LastActive(1) > o.Stop/2 {
		s.profile.Workload = trace.Endless
		s.planner.stop, tested = defaultFor, "2 minutes"
	}
	s.omit(EndlessProgram, tested)
	return o, nil
}

// calibrateShortcuts lets the runner choose its [Shortcuts], using a plan in which some worker gets the
// lock. For a quorum lock that is a staggered plan, because workers that start together may each get only a
// minority of the servers.
func (s *state) calibrateShortcuts(alone *outcome) error {
	plans := s.planner.meetings(s.examine(alone))
	chosen := plans[0]
	if s.profile.HasQuorum() {
		chosen = plans[len(plans)-1]
	}
	deadline := s.Deadline
	if s.suspicious {
		deadline = time.Time{}
	}
	return s.noteAbandoned(s.shortcuts.Calibrate(s.ctx, s.profile, chosen, deadline))
}

func (s *state) runTogether(c *calmRuns) error {
	for _, p := range s.planner.workload().calmPlans(s.examine(c.alone)) {
		o, err := s.learn(Job{Plan: p})
		if err != nil {
			return err
		}
		c.together = append(c.together, o)
	}
	return nil
}

func holds(o *outcome) bool { return !o.IsBroken() }

// requireReset ends the search if only its first run has found work to do, as when a real server remembers that run.
func (s *state) requireReset(c *calmRuns) error {
	works := func(o *outcome) bool { return len(o.Matches) > 0 || s.examine(o).TakesLock() }
	hadMoreTime := !s.planner.ends() && c.first.Stop > c.alone.Stop
	if hadMoreTime || !works(c.first) || slices.ContainsFunc(c.together, works) {
		return nil
	}
	s.unproven = because(WorkUsedUp)
	return errStop
}

// measureDemands finds out how many workers must do their work for the invariant to hold.
func (s *state) measureDemands(c *calmRuns) error {
	checkFailsAlone := c.alone.IsBroken() && !c.alone.PrintedTwice()
	if checkFailsAlone && slices.ContainsFunc(c.together, holds) {
		s.profile.Needed = s.Workers
		return nil
	}
	none, err := s.learn(Job{})
	if err == nil && none.IsBroken() {
		s.profile.Needed, s.profile.Undone = 1, none.Message
	}
	return err
}

// judgeCalmRuns judges the runs without faults by the complete profile.
func (s *state) judgeCalmRuns(runs []*outcome) error {
	s.weighEvidence(runs)
	s.weighRefusals(runs)
	for _, o := range runs {
		onlyReplays := s.Only != nil && !s.unproven.isSet()
		if o.Workers < s.profile.Needed || onlyReplays || s.isOver() {
			continue
		}
		if err := s.consider(s.judge(o.plan, o.Trace)); err != nil {
			return err
		}
	}
	return nil
}

// requireWorkingProgram ends the search if the program or the check does not work at all.
func (s *state) requireWorkingProgram(runs []*outcome) error {
	alone := runs[0]
	alwaysFails := !slices.ContainsFunc(runs, func(o *outcome) bool {
		return slices.ContainsFunc(o.Exits, func(e trace.Exit) bool { return e.Status == 0 })
	})
	neverPasses := s.checkNeverPasses(runs)
	breaksOtherwise := slices.ContainsFunc(runs, func(o *outcome) bool {
		return o.IsBroken() && o.Message != s.profile.Undone
	})
	doesDamage := breaksOtherwise && !neverPasses && alone.Any((*trace.Event).IsRequest)
	hasNothingToJudge := len(s.profile.Locks) == 0 || alone.IsBroken()
	failure := s.withDirections(s.failureOf(alone, 1))
	switch {
	case alwaysFails && !doesDamage && hasNothingToJudge:
		s.setProblem(s.judge(plan.Plan{}, trace.Failure(failure.text)), failure)
		return errStop
	case alwaysFails:
		s.unproven = failure // the runs may still show a bug
	case neverPasses:
		s.unproven = because(CheckNeverPasses, s.Deployment.WithDirections(format.OneLine(alone.Broken)))
		for _, o := range runs {
			if o.PrintedTwice() { // --once needs no check
				return cmp.Or(s.consider(s.judge(o.plan, o.Trace)), errStop)
			}
		}
		return errStop
	}
	return nil
}

// checkNeverPasses reports whether the check fails whatever the workers do, and the run of one
// worker shows no reason for that. A check with a typo behaves in the same way.
func (s *state) checkNeverPasses(runs []*outcome) bool {
	failsWithoutWorkers := s.profile.Undone != trace.Message{}
	if !failsWithoutWorkers || runs[0].PrintedTwice() || slices.ContainsFunc(runs, holds) {
		return false
	}
	alone := facts.Examine(runs[0].Trace, s.profile)
	return causes.Diagnose(alone).Kind == causes.Race && !takesLockForData(alone.InRedis())
}

// takesLockForData reports whether the program seems to mistake its lock's key for data: a holder calls
// EXISTS on its own lock, which cannot verify ownership, and nothing that the check reads is changed.
func takesLockForData(f *facts.Facts) bool {
	holds := slices.Concat(f.Holds, f.OtherHolds())
	return !f.ChangesChecked() && slices.ContainsFunc(f.Accesses, func(a trace.Access) bool {
		isOwnLock := func(h *facts.Hold) bool { return h.Key == a.Key && f.IsDuring(h, a.Event) }
		return a.Verb.Has(trace.Exists) && a.ByWorker() && slices.ContainsFunc(holds, isOwnLock)
	})
}

// tryExtension finds out whether the runs of an endless program may be extended, to give it time to recover
// from a fault. They may not if the longer run fails the check, as when the check counts how often a
// scheduled job ran.
func (s *state) tryExtension() error {
	if s.planner.ends() || len(s.findings) > 0 {
		return nil
	}
	longer := plan.Plan{Starts: startTogether(s.Workers), Stop: s.planner.stop + s.planner.recoveryTime()}
	o, err := s.learn(Job{Plan: longer})
	s.planner.extends = err == nil && holds(o) && s.profile.Needed > 0
	return err
}
