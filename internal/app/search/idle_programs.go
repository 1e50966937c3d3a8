package search

import (
	"errors"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A program that neither makes a request, listens, nor prints what the invariant reads cannot change a run. But it
// would shift the numbers of the other workers, and every run would wait for it. So the search begins again without it.

// errIdle ends a search in which some programs have turned out to do nothing.
var errIdle = errors.New("some programs do nothing")

// findIdlePrograms returns [errIdle] if some programs, but not all, do nothing in the first run and in a much longer
// one. A scheduler stays, because it is known to have work at some time.
func (c *calibration) findIdlePrograms(first *outcome) error {
	silent := slices.DeleteFunc(slices.Clone(c.planner.programs), func(s plan.Scale) bool {
		isReplayed := slices.ContainsFunc(c.replayed(), func(r plan.Scale) bool { return r.Program == s.Program })
		return isReplayed || slices.Contains(c.planner.schedulers, s.Program) || takesPart(first.Trace, s.Program)
	})
	hasBegunAgain := !slices.Equal(c.planner.programs, c.Scales())
	if len(silent) == len(c.planner.programs) || hasBegunAgain {
		return nil
	}
	for _, scale := range silent {
		isIdle, err := staysIdle(c, scale, max(longestStop, first.Stop))
		if err != nil {
			return err
		}
		if isIdle {
			c.idle = append(c.idle, scale)
		}
	}
	if c.idle == nil {
		return nil
	}
	return errIdle
}

func (c *calibration) reportIdlePrograms() (r result, _ error) {
	for _, scale := range c.idle {
		r.omit(IdleProgram, scale.Program, format.Seconds(max(longestStop, c.For)))
	}
	return r, nil
}

// staysIdle runs a program alone and without requests, and reports whether it does nothing for a time.
func staysIdle(l lab, program plan.Scale, length time.Duration) (bool, error) {
	alone := plan.Plan{Starts: []time.Duration{plan.Never}, Stop: length, Programs: plan.Programs{program}}
	o, err := l.experiment(Job{Plan: alone, Exact: true})
	if err != nil {
		return false, err
	}
	return !o.provesNothing() && !takesPart(o.Trace, program.Program), nil
}

// takesPart reports whether a program does anything that another program or the verdict could depend on.
func takesPart(t *trace.Trace, program string) bool {
	for i, exit := range t.Exits {
		if (exit.Listened || exit.Status != 0) && t.ProgramOf(i+1) == program {
			return true
		}
	}
	dials := func(r trace.Refusal) bool { return t.ProgramOf(r.Worker) == program }
	return slices.ContainsFunc(t.Refusals, dials) || t.Any(func(e *trace.Event) bool {
		return (e.IsRequest() || e.Checked || e.Kind == trace.Received) && t.ProgramOf(e.Worker) == program
	})
}
