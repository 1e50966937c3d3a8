package search

import (
	"errors"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/deployment"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
)

// outcome is a run that has been judged.
type outcome struct {
	*trace.Trace
	plan plan.Plan
	// facts and run follow from the profile at the time of judging.
	facts *facts.Facts
	run   judge.Run
	// diagnosis is nil unless the run has failed.
	diagnosis *causes.Diagnosis
	// refuted are the kinds of the findings that the run's experiment has ruled out.
	refuted []causes.ID
}

func (o *outcome) result() *checker.Result { return &o.run.Checks[0] }

// provesNothing reports whether the run has no verdict.
func (o *outcome) provesNothing() bool { return o.result().Verdict == checker.Unknown }

// kind returns the kind of the run's finding, or "".
func (o *outcome) kind() causes.ID { return causes.ID(o.result().Kind) }

// cause returns the cause of the run's finding, or "".
func (o *outcome) cause() causes.ID {
	if o.diagnosis == nil {
		return ""
	}
	return o.diagnosis.Cause.ID
}

// finding returns nil unless the run has failed.
func (o *outcome) finding() *finding.Finding {
	if o.kind() == "" {
		return nil
	}
	return &finding.Finding{Run: o.run, Plan: o.plan, Experiment: o.Experiment, Refuted: o.refuted}
}

// newRun returns a result that names the application and its world.
func (s *state) newRun(scenario string) judge.Run {
	return judge.Run{
		Scenario: scenario, Lock: s.Name, Seed: s.Seed,
		World: string(cluster.Sim), Topology: deployment.TopologyName(s.Deployment.Topology),
	}
}

// judge returns a run's verdict and diagnosis, using what has been learned about the program so far.
func (s *state) judge(p plan.Plan, t *trace.Trace) *outcome {
	o := &outcome{Trace: t, plan: p, facts: facts.Examine(t, s.profile)}
	if t.Probed && !t.Experiment.BriefProbe {
		o.facts = o.facts.WithGoal(s.goals[p.WithFaults().String()])
	}
	o.run, o.diagnosis = finding.Judge(s.newRun(judge.SearchPrefix+p.Scenario()), o.facts)
	return o
}

// examine returns the facts about a run's locks in Redis by the present profile.
func (s *state) examine(o *outcome) *facts.Facts { return facts.Examine(o.Trace, s.profile).InRedis() }

// execute runs one job, and does not count it. It returns errStop if the search was interrupted.
func (s *state) execute(j Job) (*outcome, error) {
	if j.Plan.Probe > 0 && !j.Plan.IsCalm() {
		if _, err := s.learnGoal(j.Plan); err != nil {
			return nil, err
		}
	}
	t := s.runner.Run(s.ctx, Batch{Jobs: []Job{j}, Profile: s.profile})[0]
	if t == nil || s.ctx.Err() != nil {
		s.abandoned = true
		return nil, errStop
	}
	return s.judge(j.Plan, t), nil
}

// observe runs one job as a part of the search. It fails if the run proves nothing.
func (s *state) observe(j Job) (*outcome, error) {
	o, err := s.execute(j)
	if err != nil {
		return nil, err
	}
	s.countRun()
	s.addEvidence(o)
	if o.provesNothing() {
		return nil, s.giveUp(o, j)
	}
	return o, nil
}

// giveUp ends the search at a run that proves nothing, unless a shortcut is to blame.
func (s *state) giveUp(o *outcome, j Job) error {
	if !j.Fresh {
		if err := s.verifyShortcuts(j.Plan); err != nil {
			return err
		}
	}
	s.setProblem(o, because(InconclusiveRun, o.result().Reason))
	return errStop
}

func (s *state) setProblem(o *outcome, why reason) {
	s.problem, s.problemReason = &o.run, why
	s.excuseError()
	s.problem.Repeat = s.Replay(nil)
	if !o.plan.IsCalm() {
		s.problem.Repeat = s.Replay(&o.plan)
	}
}

// verifyShortcuts returns [ErrRestart] if a shortcut changes the run of a plan.
func (s *state) verifyShortcuts(p plan.Plan) error {
	return s.noteAbandoned(s.shortcuts.Verify(s.ctx, s.profile, p))
}

// noteAbandoned returns err, and marks the search as abandoned if err is [ErrAbandoned].
func (s *state) noteAbandoned(err error) error {
	s.abandoned = s.abandoned || errors.Is(err, ErrAbandoned)
	return err
}

// countRun counts a run, whether or not the search goes on to judge it.
func (s *state) countRun() {
	s.runs++
	if s.Ran != nil {
		s.Ran()
	}
}

// addEvidence records what any run contributes to the result.
func (s *state) addEvidence(o *outcome) {
	result := o.result()
	for name, n := range result.Figures {
		s.figures[name] += n
	}
	for _, remark := range o.Remarks {
		s.omit(RunRemark, remark)
	}
	s.noteRefusals(o)
}

// announce reports that at least some more runs will follow.
func (s *state) announce(runs int) {
	s.planned = max(s.planned, s.runs+runs)
	if s.Planned != nil {
		s.Planned(s.planned)
	}
}
