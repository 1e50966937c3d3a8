package app

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// nearPoints is how many requests get their faults first.
const nearPoints = 30

// point is a request at which faults are injected.
type point struct {
	evidence
	event int
	// repeated is true if an equal request of another run gets all faults.
	repeated bool
}

// points returns the requests of the given runs that differ in code or outcome. Of a repeated
// write it takes the first and the last. Those around locks come first.
func points(runs ...evidence) (kept []point) {
	seen := map[string]bool{}
	for _, v := range runs {
		first, last := map[string]int{}, map[string]int{}
		for i, e := range v.Events {
			if e.Request == 0 || e.At < 0 || isNoScript(&e) || v.isFrameworks(i) && (!e.Write || len(v.heldAt(v.Trace, i)) == 0) {
				continue
			}
			class := v.class(i)
			if f, ok := first[class]; !ok && !seen[class] {
				first[class], seen[class] = i, true
			} else if ok && v.Events[f].Worker == e.Worker && e.works() && !slices.Contains(v.refused, i) {
				last[class] = i
			}
		}
		for _, i := range slices.Sorted(slices.Values(slices.AppendSeq(slices.Collect(maps.Values(first)), maps.Values(last)))) {
			kept = append(kept, point{evidence: v, event: i})
		}
	}
	slices.SortStableFunc(kept, func(a, b point) int { return a.remoteness() - b.remoteness() })
	return kept
}

// withStaggered returns the points of some runs, and those about locks in a run whose workers start
// one after the other. They then have other roles, and other timers.
func withStaggered(runs []evidence, staggered evidence) []point {
	all, known, seen := points(runs...), map[string]bool{}, map[string]bool{}
	for _, p := range all {
		known[p.class(p.event)] = true
	}
	for _, p := range points(staggered) {
		class := p.class(p.event)
		p.repeated = known[class]
		if !seen[class] && (p.requests[p.event] != "" || !p.repeated && !p.isFrameworks(p.event)) {
			seen[class], all = true, append(all, p)
		}
	}
	return all
}

// class is equal for requests at which a fault is likely to have the same effect.
func (v evidence) class(event int) string {
	e := &v.Events[event]
	class := e.Line + " " + e.site() + v.effect(event)
	if v.requests[event] != "" {
		class += pattern(e.Text)
	}
	if slices.Contains(v.refused, event) {
		class += " refused"
	}
	return class
}

func (p point) remoteness() int {
	switch e := &p.Events[p.event]; {
	case p.requests[p.event] != "" || len(p.heldAt(p.Trace, p.event)) > 0:
		return 0
	case e.Line != "":
		return 1
	}
	return 2
}

// hold returns the hold whose lease a pause at the point would end first, or nil.
func (p point) hold() *hold {
	holds := p.heldAt(p.Trace, p.event)
	if len(holds) == 0 {
		return nil
	}
	return slices.MinFunc(holds, func(a, b *hold) int { return cmp.Compare(cmp.Or(a.ttl, forever), cmp.Or(b.ttl, forever)) })
}

// length is how long a delay is. For another fault, it is when the other workers come.
type length int

const (
	brief length = iota // shorter than any timeout
	short               // the lease survives it
	long                // it does not
)

const briefPause = 50 * time.Millisecond

// delay returns the time of a length at this point, or 0 if there is none.
func (p point) delay(l length) time.Duration {
	ttl := p.profile.ttl()
	slack := ttl * 3 / 10
	if h := p.hold(); h != nil && h.ttl > 0 {
		ttl, slack = h.ttl, min(h.slack(p.Events[p.event].At)*9/10, max(time.Minute, h.ttl/10))
	}
	beyond := ttl * 12 / 10
	if !p.profile.Endless {
		beyond += p.profile.Duration
	}
	if len(p.profile.Locks) == 0 {
		slack, beyond = time.Second/2, 0
	}
	switch {
	case l == long:
		return min(beyond, maxTime/4).Round(time.Millisecond)
	case l == short:
		return min(slack, maxDelay).Round(time.Millisecond)
	case slack > 2*briefPause:
		return briefPause
	}
	return 0
}

// outage returns how long a server is down: beyond the lease if the lock is meant to do without it.
func (p point) outage() time.Duration {
	if p.isVote(p.event) {
		return min(p.delay(long), maxDelay)
	}
	return max(p.delay(short), 10*time.Millisecond)
}

// maxDelay bounds short delays, and the long ones of programs that never end.
const maxDelay = 5 * time.Minute

// hasFinished reports whether a holder makes no further write before its release.
func (p point) hasFinished(h *hold) bool {
	for i := p.event + 1; i < h.end; i++ {
		if p.Events[i].Write && p.isWork(p.Trace, i) {
			return false
		}
	}
	return p.event < h.end || !p.followsReply()
}

// renews reports whether the request extends a lease.
func (p point) renews() bool {
	e, h := &p.Events[p.event], p.hold()
	return h != nil && e.At > h.from+briefPause && slices.ContainsFunc(h.leases, func(l lease) bool { return l.from > e.At && l.from <= e.Answered })
}

// renewalWithin returns the time of the holder's first renewal, from the point on, after which it
// finishes within a grace period. It would be killed after an earlier SIGTERM, which does no harm.
func (p point) renewalWithin(grace time.Duration) time.Duration {
	h := p.hold()
	for i := p.event; i < h.end; i++ {
		if e := &p.Events[i]; e.Worker == h.worker && e.At+grace > h.to && (point{evidence: p.evidence, event: i}).renews() {
			return e.At
		}
	}
	return p.Events[p.event].At
}

// followsReply reports whether the worker sends the request as soon as it has the previous
// reply. A pause before it is then a pause after the previous request.
func (p point) followsReply() bool {
	previous := p.previous()
	return previous != nil && previous.Kind != File && previous.Answered == p.Events[p.event].At
}

// previous returns the worker's request before the point, or nil.
func (p point) previous() *Event {
	for i, e := range slices.Backward(p.Events[:p.event]) {
		if e.Worker == p.Events[p.event].Worker && e.Request > 0 {
			return &p.Events[i]
		}
	}
	return nil
}

// lead returns how long a worker takes from its start to its first request.
func (p point) lead() time.Duration {
	i := slices.IndexFunc(p.Events, func(e Event) bool { return e.Request > 0 && e.At >= 0 })
	return p.Events[i].At
}

// storedLease returns how far ahead the deadline lies that the holder has sent with its acquire, or 0.
func (p point) storedLease() (lease time.Duration) {
	if h := p.hold(); h != nil {
		for _, stamp := range timestamp.FindAllString(p.Events[h.acquire].Text, -1) {
			lease = max(lease, unixTime(stamp).Sub(p.timeOfDay(h.from)))
		}
	}
	return lease
}
