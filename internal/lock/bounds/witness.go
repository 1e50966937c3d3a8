package bounds

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/text"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// portableAbilities are the abilities that a search uses and real servers have.
var portableAbilities = []cluster.Ability{
	cluster.CanPauseClient, cluster.CanCut, cluster.CanDelay, cluster.CanJumpClock, cluster.CanRateClock,
	cluster.CanKill, cluster.CanRestartKept, cluster.CanPromote, cluster.CanRefuseRequests,
}

// robustForms returns variants of a harmful script that depend less on exact timing, the best first.
// Real time does not repeat to the millisecond.
func robustForms(exact script, t *timeline) []script {
	polling := exact
	polling.polls = true
	portable := polling
	portable.portable = true
	// A rival or a late clean-up that is aimed at the grant would come too early if the acquire were slower.
	const mostLeeway = 300 * time.Millisecond
	relaxed, leeway := portable, min(exact.work/4, mostLeeway)
	relaxed.rival = max(exact.rival, justAfter(t.granted+leeway))
	if exact.setup != freeLock {
		relaxed.faults = slices.Clone(exact.faults)
		relaxed.faults[0].size = min((exact.faults[0].size + leeway).Round(grain), exact.bounds.LateMessage)
	}
	return []script{relaxed, portable, polling}
}

// witness describes a harmful run, in a form that real servers can replay if that does harm too.
func (s *Search) witness(ctx context.Context, found *evidence, harm Harm) (*Witness, error) {
	sc := found.script
	for _, form := range robustForms(sc, s.observe(ctx, sc).timeline) {
		if s.observe(ctx, form).harms[harm] != "" {
			sc = form
			break
		}
	}
	shown := s.observe(ctx, sc) // it has been run
	w := &Witness{
		Faults: []Fault{}, Steps: []string{}, Setup: sc.describeSetup(),
		Outcome: sc.describeOutcome(shown.timeline, harm), Summary: shown.harms[harm],
	}
	for _, f := range sc.faults {
		w.Faults, w.Steps = append(w.Faults, f.fault), append(w.Steps, sc.describe(f))
	}
	scenario := sc.scenario(s.lock.Job.Lock)
	scenario.Name = string(harm)
	scenario.About = capitalize(w.Story()) + "."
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

// IsSetup reports whether a fault in the run of a witness only withholds the votes that a client does not need. Such a
// step stands for contention, and not for a fault of the bounds, whose cut-off strikes all nodes.
func (r *Result) IsSetup(f facts.Fault) bool {
	isSpared := func(node string) bool {
		endsAtNode := func(link string) bool { return slices.Contains(strings.Split(link, "->"), node) }
		return !slices.ContainsFunc(f.On, endsAtNode)
	}
	isPartialCut := f.Fault == nemesis.Cut{}.Kind() && slices.ContainsFunc(nodeNames(1, r.Nodes), isSpared)
	return r.Topology == cluster.Independent && (isPartialCut || f.Fault == nemesis.ErrorReply{}.Kind())
}

// notableWait is the shortest wait of an acquire that a witness mentions.
const notableWait = 50 * time.Millisecond

// describeOutcome returns the times that decide a harm. They count from the start of the run, as in its diagram and
// in the output of its replay.
func (s script) describeOutcome(t *timeline, harm Harm) string {
	format := func(at time.Duration) string { return text.Duration(at.Round(grain)) }
	steps := []string{"the holder asks at " + format(t.asked)}
	if wait := s.waitForMinority(cmp.Or(s.calm, t)); wait >= notableWait {
		nodes := strings.Join(nodeNames(s.quorum()+1, s.nodes), " and ")
		steps = append(steps, fmt.Sprintf("waits %s for the silent %s", text.Duration(wait.Round(grain)), nodes))
	}
	if t.granted-t.asked >= notableWait {
		steps = append(steps, "gets the lock at "+format(t.granted))
	}
	if renewed := t.lastRenewal(); renewed > 0 {
		steps = append(steps, "last renews it at "+format(renewed))
	}
	end := "believes that it has the lock until " + format(t.believed)
	if harm == LostUpdate {
		end = "writes at " + format(t.wrote)
	}
	return fmt.Sprintf("%s; a rival gets the lock at %s", joinWithAnd(append(steps, end)), format(t.rivalGranted))
}

// waitForMinority returns how long the acquire of a run without faults has waited for nodes that it did not need.
func (s script) waitForMinority(calm *timeline) time.Duration {
	hasSilentNodes := s.voters() > s.quorum() && s.bounds.minority == silent
	if !hasSilentNodes || s.setup != freeLock {
		return 0
	}
	return calm.granted - calm.asked
}

// lastRenewal returns when the holder last renewed its lease before the lock became free, or 0.
func (t *timeline) lastRenewal() (at time.Duration) {
	free := slices.IndexFunc(t.openings, func(o opening) bool { return o.isFree })
	if free < 0 {
		return 0
	}
	for _, renewal := range t.extensions {
		if renewal.at < t.openings[free].at-sameMoment {
			at = renewal.at
		}
	}
	return at
}

// describe returns one phrase for a fault.
func (s script) describe(f sizedFault) string {
	size := text.Duration(f.size.Round(time.Millisecond))
	where := map[point]string{
		atVote: "before it reads a vote", afterVote: "after the vote", atGrant: "at the grant",
		beforeRenewal: "just before a renewal", atRenewal: "during a renewal", afterRenewal: "after a renewal",
		atWrite: "just before its write", inWork: "during its work",
	}[f.point]
	message := map[point]string{
		atVote: "the reply to a vote", beforeRenewal: "a renewal", atRenewal: "the reply to a renewal",
		atWrite: "the holder's write", atCleanup: "a request from before the hold",
	}[f.point]
	nodes := strings.ReplaceAll(strings.Join(s.targets(f), " and "), leader, "the leader")
	switch f.fault {
	case FaultPause:
		return fmt.Sprintf("the holder pauses for %s %s", size, where)
	case FaultClockStep:
		return fmt.Sprintf("the clock of %s steps by %s %s", nodes, size, where)
	case FaultCutOff:
		if f.cut == holdsBack {
			return fmt.Sprintf("the holder is cut off from the nodes for %s, which holds back %s", size, message)
		}
		return fmt.Sprintf("the holder is cut off from the nodes for %s %s", size, where)
	case FaultCrash:
		phrase := fmt.Sprintf("a crash of %s %s, for %s", nodes, where, size)
		if !s.topology.Store() {
			phrase += fmt.Sprintf(" (aof: %s)", s.bounds.Crash.AOF)
		}
		return phrase
	case FaultFailover:
		phrase := fmt.Sprintf("a failover %s, to a replica that lags by %s", where, size)
		if down := s.downtime(f.placement, s.bounds.Failover.DownAtLeast); down > 0 {
			phrase += ", with no primary for " + text.Duration(down.Round(time.Millisecond))
		}
		return phrase
	}
	return fmt.Sprintf("%s arrives %s late", message, size)
}

// describeSetup returns the circumstances of the hold that are not faults.
func (s script) describeSetup() string {
	parts := []string{"the holder works for " + text.Duration(s.work.Round(time.Millisecond))}
	if s.voters() > s.quorum() {
		parts = append(parts, fmt.Sprintf("with only %d of the %d votes", s.quorum(), s.voters()))
	}
	switch s.setup {
	case afterRefusal:
		parts = append(parts, "after a refused attempt")
	case afterOwnHold:
		parts = append(parts, "right after an earlier hold")
	}
	return strings.Join(parts, " ")
}
