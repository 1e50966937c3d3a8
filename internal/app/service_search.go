package app

import (
	"fmt"
	"slices"
	"time"
)

// requireRequests ends the search of a server that has nothing to do.
func (s *search) requireRequests(alone *Trace) error {
	if s.Requests > 0 || alone.Port == 0 || !alone.Exits[0].Stopped || alone.lastRequest() > time.Second {
		return nil
	}
	if taken, _ := findLocks(alone, &s.profile).usage(alone); taken {
		return nil
	}
	s.unproven = fmt.Sprintf("the program listens on port %d and waits for requests, but gets none. "+
		"Send some, as in --request 'curl -s -X POST localhost:$PORT/orders'. If its work begins after %s, set a longer --for", alone.Port, seconds(alone.Plan.Stop))
	return errStop
}

// requireResponse ends the search if one request command alone does not end.
func (s *search) requireResponse(alone *Trace) error {
	if !alone.Exits[0].Stopped {
		return nil
	}
	s.unproven = fmt.Sprintf("one request alone has not finished after %s of virtual time (%s). "+
		"The command must exit; if the work takes longer, set --for", seconds(alone.Plan.Stop), alone.responses(1))
	return errStop
}

// runOtherCommands runs each request command but the first alone, and returns the runs that show
// where to inject faults. The invariant may need the work of another command, so they are not judged.
func (s *search) runOtherCommands(first Plan) (runs []*Trace, err error) {
	for command := 1; command < s.Requests; command++ {
		first.Commands = []int{command}
		t, err := s.learn(s.task(first))
		if err == nil {
			err = s.requireResponse(t)
		}
		if err != nil {
			return nil, err
		}
		s.profile.Duration = max(s.profile.Duration, t.handlingTime())
		runs = append(runs, t)
	}
	return runs, nil
}

// servicePlans adds to the plans without faults: each command comes first, and all go to one replica.
func (s *search) servicePlans(plans []Plan) []Plan {
	if s.Requests == 0 || s.Workers == 1 {
		return plans
	}
	for _, p := range plans[1:] {
		for command := 1; command < s.Requests; command++ {
			p.Commands = []int{command}
			plans = append(plans, p)
		}
	}
	for _, p := range plans {
		p.Shared = true
		plans = append(plans, p)
	}
	return plans
}

// maxSharedDelay is below the usual timeouts of clients.
const maxSharedDelay = 500 * time.Millisecond

// sharedPlans lets the other requests overtake one at the same replica. A pause would stop all of
// them, so one reply is delayed instead.
func (n planner) sharedPlans(at []point) (plans []Plan) {
	for _, p := range at {
		delay := p.delay(short)
		if p.Served && len(p.Plan.Starts) == 1 && n.workers > 1 && delay > 0 && p.Events[p.event].Kind != File {
			plan := n.plansAt(round{SlowCall, short}, p)[0]
			plan.Shared, plan.For = true, min(delay, maxSharedDelay)
			plans = append(plans, plan)
		}
	}
	return plans
}

// handlingTime returns when the work on the requests ends. If the replicas never fall silent, what
// they only repeat is taken for background work.
func (t *Trace) handlingTime() (end time.Duration) {
	busy, seen := t.lastRequest() > t.Plan.Stop-defaultSilence && t.lastRequest() > t.Plan.Stop/2, map[string]bool{}
	for _, e := range t.Events {
		if e.Kind == Response || e.Request > 0 && (!busy || !seen[e.site()]) {
			end = max(end, e.At, e.Answered)
			seen[e.site()] = true
		}
	}
	return end
}

// worksAfterResponse reports whether the replicas work after the last response.
func (t *Trace) worksAfterResponse() bool {
	for _, e := range slices.Backward(t.Events) {
		if e.Kind == Response {
			return t.handlingTime() > e.At
		}
	}
	return true // it does not speak HTTP, so that is not known
}
