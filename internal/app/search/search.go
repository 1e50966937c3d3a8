// Package search decides which runs to make: first without faults, then with each fault at each
// request, and then with the orders of requests. It confirms and shrinks the runs that fail, and
// weighs the evidence for a pass. How a run is executed is up to its [Runner].
package search

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/deployment"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
)

// Search is the test of an application.
type Search struct {
	options.Options
	Deployment deployment.Deployment
	// Commands is the number of commands or functions that send requests to a service.
	Commands int

	// Accepted, if set, reports whether a baseline has a finding.
	Accepted func(judge.Finding) bool
	// Only, if not nil, is the one plan to run.
	Only *plan.Plan
	// Saved are run beside the search's own plans. If Only is set too, it is a saved plan.
	Saved []SavedPlan
	// Shard and Shards select every nth plan with a fault. Shard is counted from 1.
	Shard, Shards int
	// Deadline, if set, is when no further run starts.
	Deadline time.Time

	// Replay returns the command that runs a plan, or with nil the whole search.
	Replay func(*plan.Plan) string
	// Planned, Ran and Found report progress, if they are set.
	Planned func(runs int)
	Ran     func()
	Found   func(*finding.Finding)
	// Listed, if set, gets the number of plans with one fault before the first of them runs.
	Listed func(plans int)
}

// state is a search in progress.
type state struct {
	Search
	ctx       context.Context
	runner    Runner
	shortcuts Shortcuts

	profile *facts.Profile
	learner *facts.Learner
	planner planner
	// alone is the run of one worker without faults.
	alone *outcome
	// control is a plan without faults in which the invariant holds, or nil.
	control *plan.Plan

	// planned is the highest number of runs that has been announced.
	planned  int
	timeouts timeouts
	second   secondFaults
	// disconnected is true once a run has lost a request or a reply.
	disconnected bool
	// setbacks await the check for recovery, and goals has the goal of each plan with probes and without faults.
	setbacks []setback
	goals    map[string]*facts.Goal
	patience patience

	findings []*finding.Finding
	// attempts counts the confirmations of each kind of finding under each kind of plan.
	attempts map[attempt]int
	// postponed are findings that wait for later runs. isEarly is true during the likeliest plans, and isFinishing
	// when no run is left.
	postponed            []*finding.Finding
	isEarly, isFinishing bool

	evidence
}

// evidence is what decides the result of a search without findings.
type evidence struct {
	runs      int
	figures   map[string]float64
	coverage  judge.Coverage
	takeovers takeovers
	// omitted lists what has not been tested.
	omitted []reason
	// problem is the first run that has failed or proves nothing, or nil. problemReason describes it.
	problem       *judge.Run
	problemReason reason
	// unproven and doubt are reasons why the search cannot pass. unproven also prevents fault injection,
	// whereas with a doubt the search goes on looking for bugs.
	unproven, doubt reason
	// refused is the first connection of a worker that was refused, or nil.
	refused *trace.Refusal
	// unchecked is true if the user has stated no invariant.
	unchecked bool
	// wroteKeys is true if a worker has changed a key in a run without faults.
	wroteKeys bool
	// sample describes what the workers print.
	sample string
	// suspicious is true once a run without faults has gone wrong. The budget does not cut short
	// the few runs that show why.
	suspicious bool
	// abandoned is true if the search was interrupted or has spent its budget.
	abandoned bool
}

// errStop ends a search early. The search's state has the reason.
var errStop = errors.New("stop")

// Run returns the findings, and the cases of a report. If the runner takes shortcuts, it must
// implement [Shortcuts].
func (s Search) Run(ctx context.Context, runner Runner) ([]*finding.Finding, []judge.Case) {
	for runs := 0; ; {
		st := s.start(ctx, runner)
		st.runs = runs
		err := st.explore()
		if !errors.Is(err, ErrRestart) {
			st.isFinishing = true
			err = st.resume()
		}
		if !errors.Is(err, ErrRestart) {
			return st.findings, st.cases()
		}
		runs = st.runs
	}
}

func (s Search) start(ctx context.Context, runner Runner) *state {
	profile := facts.NewProfile(s.LockKeys, s.DataKeys)
	profile.Fenced = s.Fenced
	if s.Commands > 0 {
		profile.Workload, profile.Commands, profile.Silence = trace.Service, s.Commands, s.For
	}
	if s.Commands > 1 { // two workers must also run the same command
		s.Workers = min(max(s.Workers, s.Commands+1), plan.MaxWorkers)
	}
	st := &state{
		Search: s, ctx: ctx, runner: runner, shortcuts: noShortcuts{},
		profile: profile, learner: facts.NewLearner(profile),
		planner:  planner{profile: profile, deployment: s.Deployment, workers: s.Workers, grace: s.Grace},
		timeouts: timeouts{}, attempts: map[attempt]int{}, goals: map[string]*facts.Goal{},
	}
	if shortcuts, ok := runner.(Shortcuts); ok {
		st.shortcuts = shortcuts
	}
	st.second = newSecondFaults(&st.planner, s.Faults > 1)
	st.figures = map[string]float64{}
	st.coverage = judge.Coverage{Workers: s.Workers, Faults: map[string]int{}}
	return st
}

func (s *state) explore() error {
	points, err := s.calibrate()
	switch {
	case err != nil, s.unproven.isSet():
		return err
	case s.Only != nil && len(s.Saved) > 0:
		return s.replaySaved(*s.Only)
	case s.Only != nil:
		return s.replay(*s.Only)
	case len(s.findings) > 0:
		what := "invariant"
		if s.findings[0].Message() == "" {
			what = "lock"
		}
		s.omit(FailsWithoutFault, what)
		return nil
	}
	return s.injectWithSaved(points)
}

// omit notes something that the search has not tested.
func (s *state) omit(code judge.Reason, args ...any) {
	if r := because(code, args...); !slices.Contains(s.omitted, r) {
		s.omitted = append(s.omitted, r)
	}
}

func (s *state) outOfTime() bool {
	isLate := !s.Deadline.IsZero() && !time.Now().Before(s.Deadline)
	s.abandoned = s.abandoned || isLate || s.ctx.Err() != nil
	return s.abandoned
}

// inSequence calls the steps until one returns an error.
func inSequence(steps ...func() error) error {
	for _, step := range steps {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}
