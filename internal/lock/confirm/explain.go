package confirm

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/divergence"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/scenarios"
)

// unexpected returns the violated checks that the run's scenario does not expect.
func unexpected(run judge.Run) []checker.Result {
	return slices.DeleteFunc(slices.Clone(run.Checks), func(r checker.Result) bool {
		return !r.Applies || r.Verdict != checker.Violation || judge.Met(r, run.Expected)
	})
}

// findCallers replays a run to find the calls that sent each command. It returns nil if the
// run only probes the lock, or if it only shows design limits.
func findCallers(ctx context.Context, executor runs.Executor, s *scenarios.Scenario, lock impl.Spec, j archive.Job,
	run judge.Run, h *history.History) *origins {
	if j.Probe != "" {
		return nil
	}
	needed, hasCommand := false, false
	for _, r := range unexpected(run) {
		for _, v := range r.Violations {
			needed = needed || v.Severity != checks.Limit && len(v.Ops) > 0
			hasCommand = hasCommand || command(v) >= 0
		}
	}
	// Which runs fit a budget must not depend on severities, so they do not affect the cost.
	// Nor must they depend on whether an adapter reports stacks.
	if hasCommand && lock.File == "" {
		executor.Charge(h)
	}
	if !needed {
		return nil
	}
	o, err := callersOf(ctx, executor, s, lock, j, h)
	if err != nil {
		why, _, _ := strings.Cut(err.Error(), "\n")
		return &origins{unknown: why + "."}
	}
	if lock.File != "" && o.difference != "" {
		noteIfNotReproducible(ctx, executor, s, lock, j, run, h)
	}
	return o
}

const notReproducible = " This run is not reproducible: the same seed gave a different history. The adapter depends on " +
	"something that virtual time does not control, such as a file, a child process or the order of memory addresses."

// noteIfNotReproducible replays the run of an adapter as it was, because reporting source lines
// may itself have changed it, and adds to its violations if it differs again.
func noteIfNotReproducible(ctx context.Context, executor runs.Executor, s *scenarios.Scenario, lock impl.Spec, j archive.Job, run judge.Run, h *history.History) {
	j.Scenario, j.Lock = s.Name, lock.Name
	again := executor.Record(ctx, s, lock, j)
	if again == nil || ctx.Err() != nil || divergence.First(h.Events, again.Events) < 0 {
		return
	}
	for _, r := range unexpected(run) {
		for i := range r.Violations {
			r.Violations[i].Summary += notReproducible
		}
	}
}

// explain adds calls to the unexpected violations of a run, and a schedule and a source to the first of
// each kind, severity and step. b is nil if no suspicion was tested, and o if lines were not looked for.
func explain(run judge.Run, h *history.History, b *confirmer, o *origins) {
	var f *facts.Facts
	if b != nil {
		f = b.facts.Facts
	}
	known := cmp.Or(o, &origins{})
	for _, r := range unexpected(run) {
		for i, v := range r.Violations {
			r.Violations[i].Calls = known.senders[command(v)].strings()
		}
		judge.NoteSenders(r)
		explained := map[[4]string]bool{}
		for i := range r.Violations {
			v := &r.Violations[i]
			key := [4]string{v.Kind, string(v.Severity), v.Exemption, string(judge.StepsOf(*v))}
			if explained[key] || len(v.Ops) == 0 {
				continue
			}
			explained[key] = true
			if f == nil {
				f = judge.TraceOf(run, h).Facts
			}
			x := violation{r.Name, *v}
			if v.Severity != checks.Limit {
				v.Source = newSchedule(f, x, nil).source(o)
			}
			harm := harmAfter(&schedule{Facts: f, violation: x}, run)
			if harm != nil || v.Shown == nil || v.Shown.Tried == "" {
				v.Schedule = newSchedule(f, x, harm).steps(maxSteps, known.stacks)
				continue
			}
			v.Schedule = b.withExperiment(newSchedule(f, x, nil).steps(maxSteps-2, known.stacks), v.Shown)
		}
	}
}

// harmAfter returns what a violation led to in its own run, or nil: a second holder beside
// the affected one, or a lock that nobody gets.
func harmAfter(s *schedule, run judge.Run) *checker.Found {
	start, affected := s.holder(), []int{s.holder()}
	if i := command(s.Found); i >= 0 {
		start = i
		if a := s.acquisitionOf(i); a != nil {
			affected = append(affected, a.DoneIndex)
		}
	}
	if loss := s.Roles.Event(checker.RoleLoss); loss >= 0 {
		start = loss
	}
	for _, r := range run.Checks {
		if !checks.LeadsTo(s.check, r.Name) || !checks.Predicts(s.Kind, r.Name) {
			continue
		}
		for _, w := range r.Violations {
			rival := w.Roles.Event(checker.RoleRival)
			switch {
			case w.Kind == checker.NoGrant && slices.Max(w.Ops) > start && (s.Shown == nil || s.Shown.Tried == ""):
				return &w
			case r.Name != checks.Exclusion || rival < start:
			case slices.Contains(affected, w.Roles[checker.RoleHolder]), w.Kind == checker.Broken && slices.Contains(affected, rival):
				return &w
			}
		}
	}
	return nil
}

// withExperiment ends a schedule with the experiment that showed its harm: what was changed,
// and what callers saw then.
func (b *confirmer) withExperiment(steps []checker.Step, shown *checker.Shown) []checker.Step {
	outcome, ok := b.outcomes[shown]
	if !ok { // it was shown in another world
		outcome = checker.Step{T: steps[len(steps)-1].T, Who: "then", What: checks.Describe(shown.Check, shown.Kind).Title}
	}
	for last := len(steps) - 1; steps[last].T > outcome.T && !steps[last].Culprit; last-- {
		steps = steps[:last]
	}
	change := checker.Step{T: min(steps[len(steps)-1].T, outcome.T), Who: "replay", What: "variation: " + shown.Tried}
	return append(steps, change, outcome)
}

// outcomeOf describes the main event of a violation that callers saw in an experiment.
func outcomeOf(h *history.History, v violation) checker.Step {
	steps := newSchedule(facts.Gather(checker.Untraced(h)), withoutTrace(h, v), nil).steps(maxSteps, nil)
	step := steps[slices.IndexFunc(steps, func(s checker.Step) bool { return s.Culprit })]
	step.Culprit = false
	return step
}
