package search

import (
	"cmp"
	"errors"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// injectFaults runs the phases of the search. The phases that are likeliest to show a bug come first.
func (s *state) injectFaults(points []point) error {
	s.coverage.Requests = len(points)
	if len(points) == 0 {
		return nil
	}
	nearPoints, farPoints := splitPoints(points)
	likely, near := s.planner.singleFaults(nearPoints)
	far := slices.Concat(s.planner.singleFaults(farPoints))
	all := slices.Concat(likely, near, far)
	likely, near, far = s.shard(likely), s.shard(near), s.shard(far)
	listed := len(filter(slices.Concat(likely, near, far), s.isWorthRunning))
	if s.Listed != nil {
		s.Listed(listed)
	}
	s.announce(listed)
	showsOnlyLimit := func(p plan.Plan) bool { return p.Has(plan.Failover) && !s.Fenced }
	mayShowBug := func(p plan.Plan) bool { return !showsOnlyLimit(p) }
	isDelay := func(p plan.Plan) bool { return p.Last().Kind.Delays() && p.Last().For < s.profile.Lease() }
	isOtherFault := func(p plan.Plan) bool { return mayShowBug(p) && !isDelay(p) }
	err := inSequence(
		func() error { return s.runLikely(likely) },
		func() error { return s.runPlans(filter(near, isDelay)) },
		s.resume,
		func() error { return s.runPlans(filter(near, isOtherFault)) },
		func() error { return s.searchTimeouts(points) },
		s.revisitReplica,
		func() error { return s.searchTakeovers(points) },
		s.checkRecovery,
		func() error { return s.outlastWaiters(points) },
		s.searchOrders,
		s.searchExpiries,
		s.searchStartup,
		func() error { return s.runPlans(filter(far, mayShowBug)) },
		s.checkRecovery,
		s.injectInRecovery,
		func() error { return s.runPlans(filter(slices.Concat(near, far), showsOnlyLimit)) },
		func() error { return s.runPlans(s.shard(s.planner.clockPlans(points))) },
		func() error { return s.searchOtherShards(all) },
		func() error { return s.verifyPass(slices.Concat(likely, near)) },
	)
	if err != nil {
		return err
	}
	s.coverage.Complete = s.problem == nil
	return s.injectPairs()
}

// runLikely runs the plans that are likeliest to show a bug, and probes the recovery from their faults. A program
// that never ends gets its probes after the takeovers, which may show the recovery without a further run.
func (s *state) runLikely(plans []plan.Plan) error {
	s.isEarly = true
	defer func() { s.isEarly = false }()
	if err := s.runPlans(plans); err != nil || !s.planner.ends() {
		return err
	}
	return s.checkRecovery()
}

func filter(plans []plan.Plan, keep func(plan.Plan) bool) []plan.Plan {
	return slices.DeleteFunc(slices.Clone(plans), func(p plan.Plan) bool { return !keep(p) })
}

// shard returns the plans that are this search's to run.
func (s *state) shard(all []plan.Plan) (plans []plan.Plan) {
	for i, p := range all {
		if s.Shards <= 1 || i%s.Shards == s.Shard-1 {
			plans = append(plans, p)
		}
	}
	return plans
}

// verifyPass makes sure that a pass does not rest on shortcuts that change runs with faults.
func (s *state) verifyPass(plans []plan.Plan) error {
	if s.problem != nil || s.hasFailed() {
		return nil
	}
	return s.noteAbandoned(s.shortcuts.VerifyPass(s.ctx, s.profile, plans, s.Deadline))
}

// A batch is judged together. Findings are taken in the order of their plans, so that they do not
// depend on which process finishes first. The first batches are small, so that a finding comes early.
const firstBatchSize, maxBatchSize = 4, 12

func (s *state) runPlans(plans []plan.Plan) error {
	for size := firstBatchSize; ; size = min(size+2, maxBatchSize) {
		plans = filter(plans, s.isWorthRunning)
		if len(plans) == 0 {
			return nil
		}
		s.announce(len(plans))
		batch := plans[:min(len(plans), size)]
		// Some old clients spin on a closed connection, which takes long to detect. So end the batch after
		// the first plan that breaks a connection, to pay that cost only once.
		if i := slices.IndexFunc(batch, plan.Plan.Disconnects); i >= 0 && !s.disconnected {
			batch, s.disconnected = batch[:i+1], true
		}
		if err := s.runBatch(batch); err != nil {
			return err
		}
		plans = plans[len(batch):]
	}
}

// runCalm runs and judges a plan without faults. Only the first shard does so.
func (s *state) runCalm(p plan.Plan) error {
	if s.Shard > 1 {
		return nil
	}
	if s.outOfTime() {
		return errStop
	}
	o, err := s.observe(Job{Plan: p})
	if err == nil {
		err = s.consider(o)
	}
	if err == nil && s.isOver() {
		return errStop
	}
	return err
}

// isWorthRunning reports whether a plan can show something that is new, and that would be noticed.
func (s *state) isWorthRunning(p plan.Plan) bool {
	switch {
	case p.Disconnects():
		return s.problem == nil
	case p.Has(plan.Failover):
		return !s.unchecked && !s.has(causes.Failover)
	case p.Has(plan.ClockAhead): // the clock would be blamed for a bug that needs only the plan's pause
		needsOnlyBriefPause := func(f *finding.Finding) bool {
			return f.Plan.Last().For == trace.BriefPause || (f.Plan.Ordered && f.IsBug())
		}
		return !s.unchecked && !s.has(causes.ClockAhead) && !slices.ContainsFunc(s.findings, needsOnlyBriefPause)
	}
	return true
}

func (s *state) runBatch(plans []plan.Plan) error {
	if s.outOfTime() {
		return errStop
	}
	batch := Batch{Profile: s.profile, Deadline: s.Deadline, Done: s.countRun}
	for _, p := range plans {
		batch.Jobs = append(batch.Jobs, Job{Plan: p})
	}
	var stop error
	for i, t := range s.runner.Run(s.ctx, batch) {
		wasCutShort := t == nil || (s.ctx.Err() != nil && cmp.Or(t.Unknown, t.Error) != "")
		if wasCutShort {
			s.abandoned, stop = true, errStop
			continue
		}
		err := s.addFaultRun(s.judge(plans[i], t))
		if errors.Is(err, ErrRestart) {
			return err
		}
		if s.isOver() {
			return errStop
		}
		stop = cmp.Or(stop, err) // the rest of the batch may still have findings
	}
	return stop
}

func (s *state) addFaultRun(o *outcome) error {
	s.addEvidence(o)
	s.addCoverage(o)
	switch {
	case !o.provesNothing():
		s.followUp(o)
		return s.consider(o)
	case s.problem == nil:
		if err := s.giveUp(o, Job{Plan: o.plan}); s.problem == nil || !o.plan.Disconnects() {
			return err
		}
		// The search cannot pass any more, but other faults may still show a bug.
		s.omit(MoreDisconnects)
	case !o.plan.Disconnects():
		return errStop
	}
	return nil
}

// addCoverage counts a run with a fault.
func (s *state) addCoverage(o *outcome) {
	switch {
	case o.result().Figures[finding.FigureStruck] == 0:
		s.coverage.Missed++
	case !s.planner.ends() && !s.takeovers.count(o.facts.InRedis()): // nobody could act on the fault
	case o.plan.IsPair():
		s.coverage.Pairs++
	default:
		s.coverage.Faults[o.plan.Scenario()]++
	}
}

// followUp notes what a run with a fault suggests for later phases.
func (s *state) followUp(o *outcome) {
	s.timeouts.learn(o.Trace)
	s.noteSetback(o)
	s.noteWaiters(o)
	if o.IsBroken() || o.kind() != "" {
		return
	}
	s.second.collect(o)
	if o.facts.InRedis().HasUnreportedWrite() {
		s.omit(UnreportedWrite)
	}
}
