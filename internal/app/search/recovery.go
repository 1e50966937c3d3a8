package search

import (
	"cmp"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Most runs with a fault have a later worker that gets as far as usual, which shows that the program recovers. Only
// the other faults cost a further run, in which fresh workers come when all leases have ended.

// setback is a fault that has ended or disconnected a worker.
type setback struct {
	// plan has the fault and the probes.
	plan      plan.Plan
	isChecked bool
	// sequels are what the other workers of any run have done after this fault.
	sequels []facts.Progress
}

// noteSetback adds a run's fault to the setbacks, if it may have left something behind.
func (s *state) noteSetback(o *outcome) {
	fault := o.plan.Last()
	mayLeaveState := (fault.Kind.HitsWorker() && !fault.Kind.Delays()) || fault.Kind == plan.Restart
	// The requests of a worker that has met rivals have other numbers when it runs alone.
	ranAlone := fault.Worker == 1 && (fault.Request == 1 || !slices.Contains(o.plan.Starts[1:], 0))
	hasOneFault := len(o.plan.Faults) == 1 && !o.Missed
	if !hasOneFault || !mayLeaveState || (s.planner.ends() && !ranAlone) {
		return
	}
	probed := s.probePlan(o.plan)
	i := slices.IndexFunc(s.setbacks, func(b setback) bool { return b.plan.String() == probed.String() })
	if i < 0 {
		i, s.setbacks = len(s.setbacks), append(s.setbacks, setback{plan: probed})
	}
	b, struck := &s.setbacks[i], o.Events[o.LastFault().Event].At
	if !s.planner.ends() {
		b.sequels = append(b.sequels, facts.JointProgress(o.Trace, struck))
		return
	}
	for worker := 2; worker <= o.Workers; worker++ {
		if s.Commands <= 1 || s.commandOf(o, worker) == s.commandOf(o, 1) {
			b.sequels = append(b.sequels, facts.ProgressOf(o.Trace, worker, struck))
		}
	}
}

// probePlan returns the plan with the fault of another plan, and with probes. It keeps only the first worker, unless
// the program never ends. Its times do not depend on the fault, so that one run without a fault sets the goal for all.
func (s *state) probePlan(p plan.Plan) plan.Plan {
	const minWait, maxWait = 24 * time.Hour, 7 * 24 * time.Hour // a daily job must have work again
	starts := startTogether(1)
	if !s.planner.ends() {
		starts = p.Starts[:min(len(p.Starts), s.Workers)]
	}
	probed := s.planner.withStop(plan.Plan{Starts: starts, ColdStart: p.ColdStart, Directories: p.Directories})
	if command := p.Command(0); command > 0 {
		probed.Commands = []int{command}
	}
	probed.Stop += cmp.Or(s.Grace, plan.DefaultGrace)
	wait := min(max(facts.LongestLease(s.alone.Trace), minWait), maxWait)
	probed.Probe = (probed.Stop + plan.StopGrace + wait).Truncate(time.Minute) + time.Minute
	return probed.WithFaults(p.Faults...)
}

// learnGoal runs a plan with probes without its faults, unless that was done before. It returns nil if the run has
// no verdict.
func (s *state) learnGoal(p plan.Plan) (*facts.Goal, error) {
	control := p.WithFaults()
	if goal, isKnown := s.goals[control.String()]; isKnown {
		return goal, nil
	}
	o, err := s.runExperiment(Job{Plan: control})
	if err != nil {
		return nil, err
	}
	var goal *facts.Goal
	if !o.provesNothing() {
		goal = facts.GoalOf(o.Trace)
	}
	s.goals[control.String()] = goal
	return goal, nil
}

// checkRecovery runs the probes after each setback from which no worker has been seen to recover.
func (s *state) checkRecovery() error {
	if len(s.setbacks) > 0 && s.Deployment.UsesServers() {
		s.omit(RecoveryOnServers)
		return nil
	}
	if len(s.setbacks) > 0 && !s.probesFit() {
		s.omit(RecoveryUnjudged)
		return nil
	}
	for i := range s.setbacks {
		b := &s.setbacks[i]
		if b.isChecked {
			continue
		}
		b.isChecked = true
		if slices.ContainsFunc(slices.Concat(s.findings, s.postponed), keepsWorkersOut) {
			return nil
		}
		if s.outOfTime() {
			return errStop
		}
		if err := s.probe(b); err != nil {
			return err
		}
		if s.isOver() {
			return errStop
		}
	}
	return nil
}

func keepsWorkersOut(f *finding.Finding) bool {
	return f.Cause() == causes.NeverExpires || f.Cause() == causes.NeverRecovers
}

// probesFit reports whether a run has room for the requests of two probes that never end.
func (s *state) probesFit() bool {
	usual := s.alone.Trace
	length := 2*(usual.Stop+2*plan.MaxDelay) + time.Duration(s.Workers)*usual.Stop
	return s.planner.ends() || fits(usual, length)
}

func (s *state) probe(b *setback) error {
	goal, err := s.learnGoal(b.plan)
	if err != nil {
		return err
	}
	if goal == nil {
		s.omit(RecoveryUnjudged)
		return nil
	}
	if slices.ContainsFunc(b.sequels, func(p facts.Progress) bool { return goal.Shortfall(p) == nil }) {
		return nil
	}
	if !s.planner.ends() { // a probe that never ends is costly, and most reach the goal at once
		o, err := s.runExperiment(Job{Plan: b.plan, Experiment: trace.Experiment{BriefProbe: true}})
		if err != nil {
			return err
		}
		brief := goal.Within(s.profile.Duration, s.alone.Trace)
		if !o.provesNothing() && brief.Shortfall(facts.ProgressOf(o.Trace, o.Workers+1, 0)) == nil {
			return nil
		}
	}
	return s.runProbes(b.plan)
}

// runProbes runs and judges a plan with probes. If the fault has left a key that outlives their start, they come
// again when it has expired.
func (s *state) runProbes(p plan.Plan) error {
	o, err := s.runExperiment(Job{Plan: p})
	if err != nil {
		return err
	}
	if o.provesNothing() {
		s.omit(RecoveryUnjudged)
		return nil
	}
	if first, _ := o.facts.Shortfalls(); first == nil {
		return s.consider(o)
	}
	expiry := o.facts.LateExpiry()
	later := expiry.Truncate(time.Minute) + 2*time.Minute
	switch {
	case o.facts.ProbesUseRealClock():
		s.omit(RecoveryInRealTime, s.Replay(&p))
	case later > plan.MaxTime:
		s.omit(RecoveryAfterExpiry, format.Seconds(expiry.Round(time.Hour)), s.Replay(&p))
	case expiry > 0:
		p.Probe = later
		return s.runProbes(p)
	}
	return s.consider(o)
}
