package app

import (
	"cmp"
	"encoding/json"
	"errors"
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/internal/pipeline/engine"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/store"
)

// injectFaults runs the phases of the search, those that are likeliest to show a bug first.
func (s *search) injectFaults(at []point) error {
	s.coverage.Requests = len(at)
	if len(at) == 0 {
		return nil
	}
	near, far := at[:min(len(at), nearPoints)], at[min(len(at), nearPoints):]
	plans, farPlans := s.shard(s.planner.plans(near)), s.shard(s.planner.plans(far))
	isLimit := func(p Plan) bool { return p.Fault == Failover && !s.Fenced }
	runCounting := func(plans []Plan) error { return s.runPlans(slices.DeleteFunc(slices.Clone(plans), isLimit)) }
	limits := slices.DeleteFunc(slices.Concat(plans, farPlans), func(p Plan) bool { return !isLimit(p) })
	for _, phase := range []func() error{
		func() error { return runCounting(plans) },
		func() error { return s.runPlans(s.planner.timeoutPlans(at, s.timeouts)) },
		s.searchOrders,
		s.searchExpiries,
		func() error { return runCounting(farPlans) },
		s.injectSecondFaults,
		func() error { return s.runPlans(limits) },
		func() error { return s.runPlans(s.shard(s.planner.clockPlans(at))) },
		func() error { return s.compareSamples(plans) },
	} {
		if err := phase(); err != nil {
			return err
		}
	}
	s.coverage.Complete = s.problem == nil
	return s.huntPairs()
}

// shard returns the plans that are this search's to run.
func (s *search) shard(all []Plan) (plans []Plan) {
	for i, p := range all {
		if s.Shards <= 1 || i%s.Shards == s.Shard-1 {
			plans = append(plans, p)
		}
	}
	return plans
}

// compareSamples makes sure that a pass does not rest on copies that differ under faults.
func (s *search) compareSamples(plans []Plan) error {
	if s.problem != nil || slices.ContainsFunc(s.findings, s.fails) {
		return nil
	}
	for _, p := range samplePlans(plans) {
		if err := s.compareCopies(p); err != nil {
			return err
		}
	}
	return s.probeStaleRuns()
}

// announce reports how many runs the present phase has left.
func (s *search) announce(runs int) {
	if s.Planned != nil {
		s.Planned(s.runs + runs)
	}
}

// A batch is judged together. Findings are taken in the order of their plans, so that they do not
// depend on which process finishes first. The first batches are small, so that a finding comes early.
const firstBatchSize, batchSize = 4, 12

func (s *search) runPlans(plans []Plan) error {
	plans = slices.Clone(plans)
	for size := firstBatchSize; ; size = min(size+2, batchSize) {
		plans = slices.DeleteFunc(plans, s.isRedundant)
		if len(plans) == 0 {
			return nil
		}
		s.announce(len(plans))
		batch := plans[:min(len(plans), size)]
		// Some old clients spin on a closed connection, which takes long to detect. One run shows that.
		if i := slices.IndexFunc(batch, Plan.disconnects); i >= 0 && !s.disconnected {
			batch, s.disconnected = batch[:i+1], true
		}
		if err := s.runBatch(batch); err != nil {
			return err
		}
		plans = plans[len(batch):]
	}
}

// isRedundant reports whether a plan can only show what is known, or what nothing would notice.
func (s *search) isRedundant(p Plan) bool {
	if s.problem != nil && p.disconnects() {
		return true
	}
	if s.alone.Unchecked && (p.Fault == Failover || p.Earlier.Fault == ClockAhead) {
		return true
	}
	if p.Earlier.Fault == ClockAhead { // it would be blamed for a bug that needs only its pause
		return s.has("clock-ahead") || slices.ContainsFunc(s.findings, func(f *Finding) bool { return f.Plan.For == briefPause || f.Plan.Fault == Reorder && f.isBug() })
	}
	return p.Fault == Failover && s.has("failover")
}

func (s *search) runBatch(batch []Plan) error {
	if s.outOfTime() {
		return errStop
	}
	var jobs []store.Job
	for _, p := range batch {
		jobs = append(jobs, s.task(p).job(s.Name))
	}
	var stop error
	for i, result := range s.Engine.Results(s.ctx, engine.Batch{Jobs: jobs, Deadline: s.Deadline, Done: s.ran}) {
		if result == nil || s.ctx.Err() != nil && result.Run.Checks[0].Verdict == checker.Unknown {
			s.abandoned, stop = true, errStop
			continue
		}
		run := result.Run
		s.count(run)
		s.countFault(run, batch[i])
		var err error
		switch {
		case run.Checks[0].Verdict != checker.Unknown:
			s.followUp(result)
			err = s.consider(run, batch[i])
		case s.problem == nil:
			err = s.giveUp(run, s.task(batch[i]))
			if s.problem != nil && batch[i].disconnects() { // the search cannot pass, but other faults may show a bug
				s.omit("further lost requests and replies, after one that had no verdict")
				err = nil
			}
		case !batch[i].disconnects():
			err = errStop
		}
		if errors.Is(err, errCopiesDiffer) {
			return err
		}
		if s.First && slices.ContainsFunc(s.findings, s.fails) {
			return errStop
		}
		stop = cmp.Or(stop, err) // the rest of the batch may still have findings
	}
	return stop
}

// followUp notes what a run with a fault suggests for later phases.
func (s *search) followUp(result *engine.Result) {
	t := &Trace{}
	if json.Unmarshal(result.Observed, t) != nil { // a run with a verdict has a trace
		return
	}
	s.stale.collect(t)
	if timeout := t.timeout(); timeout > 0 {
		kind := t.Events[t.Struck].Kind
		s.timeouts[kind] = min(timeout, cmp.Or(s.timeouts[kind], forever))
	}
	if t.Broken == "" && result.Run.Checks[0].Kind == "" {
		v := examine(t, &s.profile)
		s.second.collect(v)
		if v.hasUnreportedWrite() {
			s.omit(unreportedWrites)
		}
	}
}

// countFault adds a run with a fault to the coverage.
func (s *search) countFault(run judge.Run, p Plan) {
	switch {
	case run.Checks[0].Figures[figureStruck] == 0:
		s.coverage.Missed++
	case p.hasTwoFaults():
		s.coverage.Pairs++
	default:
		s.coverage.Faults[p.scenario()]++
	}
}
