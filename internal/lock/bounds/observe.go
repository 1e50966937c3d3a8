package bounds

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/lock/planjson"
	"github.com/holdfast-io/holdfast/scenarios"
)

// checkOf names the check that finds each harm.
var checkOf = map[Harm]string{TwoHolders: checks.Exclusion, LostUpdate: checks.Updates}

// observation is what one run has shown.
type observation struct {
	*timeline
	// harms has the summary of each harm that a run with a rival shows.
	harms map[Harm]string
	err   error
}

// maxRemembered limits the memory of a search. With five kinds of fault at once, one verdict can take 13,000 runs, and
// each limit needs another.
const maxRemembered = 50_000

// observe runs a script, unless the same scenario has been run before.
func (s *Search) observe(ctx context.Context, sc script) observation {
	scenario := sc.scenario(s.lock.Job.Lock)
	key, err := planjson.Encode(scenario)
	if err != nil {
		return observation{err: err}
	}
	key += sc.bounds.TTL.String()
	o, isKnown := s.observed[key]
	if !isKnown {
		if err := ctx.Err(); err != nil {
			return observation{err: err}
		}
		o = s.execute(ctx, sc, scenario)
		if len(s.observed) == maxRemembered {
			clear(s.observed)
		}
		if ctx.Err() == nil {
			s.observed[key] = o
		}
	}
	return o
}

func (s *Search) execute(ctx context.Context, sc script, scenario *scenarios.Scenario) observation {
	h, err := s.lock.Run(ctx, scenario, sc.bounds.TTL)
	s.runs++
	if s.Progress != nil {
		s.Progress()
	}
	if err == nil {
		err = checkInjection(h)
	}
	if errors.Is(err, errCannotRun) {
		return observation{err: err}
	}
	if err != nil {
		return observation{err: fmt.Errorf("a run failed: %w", err)}
	}
	o := observation{timeline: readTimeline(h, sc.deployment)}
	if sc.hasEarlierHold() && o.atGrant.Nth < 2 { // the hold that is tested was never granted
		o.timeline = &timeline{}
	}
	if o.granted > 0 && o.released == 0 && !sc.killsHolder {
		return observation{err: errors.New("a run ended before the holder had finished")}
	}
	if sc.rival > 0 {
		o.harms, o.err = harmsIn(h)
	}
	return o
}

// checkInjection returns an error if a run was not the one that was asked for.
func checkInjection(h *history.History) error {
	if len(h.Header.Unsimulated) > 0 {
		return fmt.Errorf("the simulator does not support %s: use --server", h.Header.Unsimulated[0])
	}
	for _, ev := range h.Events {
		if n := ev.Nemesis; n != nil && n.Phase == history.Skipped {
			return fmt.Errorf("the fault %s was impossible: %s", n.Fault, n.What)
		}
	}
	return nil
}

// harmsIn checks a history.
func harmsIn(h *history.History) (map[Harm]string, error) {
	harms := map[Harm]string{}
	results := checker.Judge(h)
	for harm, name := range checkOf {
		i := slices.IndexFunc(results, func(r checker.Result) bool { return r.Name == name })
		if i < 0 { // the checks stop at a history that breaks their assumptions
			return nil, fmt.Errorf("a run cannot be judged: %s", results[len(results)-1].Reason)
		}
		switch r := results[i]; r.Verdict {
		case checker.Error:
			return nil, fmt.Errorf("a run cannot be judged: %s", r.Reason)
		case checker.Violation:
			harms[harm] = r.Violations[0].Summary
		}
	}
	return harms, nil
}
