package bounds

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/text"
	"github.com/holdfast-io/holdfast/scenarios"
)

// portableAbilities are the abilities that a search uses and real servers have.
var portableAbilities = []cluster.Ability{
	cluster.CanPauseClient, cluster.CanCut, cluster.CanDelay, cluster.CanJumpClock, cluster.CanRateClock,
	cluster.CanKill, cluster.CanRestartKept, cluster.CanPromote, cluster.CanRefuseRequests,
}

// witness describes a harmful run. It prefers a scenario that real servers can run, with a rival that
// keeps asking, because real time does not repeat to the millisecond.
func (s *Search) witness(ctx context.Context, found *evidence, harm Harm) (*Witness, error) {
	sc := found.script
	for _, portable := range []bool{true, false} {
		robust := found.script
		robust.portable, robust.polls = portable, true
		if s.observe(ctx, robust).harms[harm] != "" {
			sc = robust
			break
		}
	}
	shown := s.observe(ctx, sc) // it has been run
	w := &Witness{
		Faults: []Fault{}, Steps: []string{}, Setup: sc.describeSetup(),
		Outcome: describeOutcome(shown.timeline, harm), Summary: shown.harms[harm],
	}
	for _, f := range sc.faults {
		w.Faults, w.Steps = append(w.Faults, f.fault), append(w.Steps, sc.describe(f))
	}
	scenario := sc.scenario(s.lock.Job.Lock)
	scenario.Name = string(harm)
	scenario.About = capitalize(strings.Join(append([]string{w.Setup}, w.Steps...), "; ")) + "."
	// Its clients stop after one hold, so a replay without harm would otherwise count as inconclusive.
	scenario.Expect = scenarios.Expect{scenarios.Default: {checks.Liveness: string(checker.Unknown)}}
	w.Portable = len(scenario.Nemesis.Missing(portableAbilities)) == 0
	body, err := scenarios.Encode(scenario)
	if err != nil {
		return nil, fmt.Errorf("the scenario of a harmful run cannot be written: %w", err)
	}
	w.Scenario = fmt.Sprintf("# Run with --ttl %v --seed %d. The holder is %s, and its rival %s.\n%s",
		sc.bounds.TTL, s.lock.Job.Seed, holder, sc.rivalName(), body)
	return w, nil
}

// describeOutcome returns the times that decide a harm, counted from the holder's request.
func describeOutcome(t *timeline, harm Harm) string {
	since := func(at time.Duration) string { return text.Duration(max(at-t.asked, 0).Round(grain)) }
	end := "believes that it has the lock until " + since(t.believed)
	if harm == LostUpdate {
		end = "writes at " + since(t.wrote)
	}
	return fmt.Sprintf("the holder asks at 0s and %s; a rival gets the lock at %s", end, since(t.rivalGranted))
}
