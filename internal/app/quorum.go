package app

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Quorum describes a lock that is taken on several servers, as in Redlock. What one server gives
// is a grant, and a worker holds the lock while it has grants from a majority.
type Quorum struct {
	// Servers is empty for an ordinary lock.
	Servers []string `json:",omitempty"`
	// SharedToken is true if one attempt has the same token on all servers. A grant that is left
	// over from another attempt then does not count.
	SharedToken bool `json:",omitempty"`
}

func (q Quorum) majority() int { return len(q.Servers)/2 + 1 }

func (q Quorum) has(server string) bool { return slices.Contains(q.Servers, server) }

// learnServers finds the servers of each lock. They form a quorum if a worker has one key on
// several at once. Only a run without faults shows that: under a fault, a program that falls back
// to a second server looks the same.
func (p *Profile) learnServers(t *Trace) {
	earlier := map[string][]*hold{}
	for _, g := range findGrants(t, lockKeys(t, p)).holds {
		lock := p.Locks[keyPattern(g.key)]
		lock.Servers = union(lock.Servers, g.server)
		earlier[g.key] = slices.DeleteFunc(earlier[g.key], func(o *hold) bool { return !o.lastsUntil(g.from) })
		known, sharing := len(lock.Quorum.Servers), 1
		for _, o := range earlier[g.key] {
			if o.worker == g.worker && o.server != g.server && (o.firstToken == g.firstToken || sameSite(t, o.acquire, g.acquire)) {
				lock.Quorum.Servers = union(lock.Quorum.Servers, o.server, g.server)
				if o.firstToken == g.firstToken {
					sharing++
				}
			}
		}
		if n := len(lock.Quorum.Servers); n > known {
			lock.Quorum.SharedToken = sharing == n
		}
		earlier[g.key], p.Locks[keyPattern(g.key)] = append(earlier[g.key], g), lock
	}
	// A client that stops at a majority asks the other servers only when it is refused.
	for key, lock := range p.Locks {
		if len(lock.Quorum.Servers) > 0 {
			lock.Quorum.Servers = lock.Servers
			p.Locks[key] = lock
		}
	}
}

// lastsUntil reports whether a grant has neither ended nor run out before an instant.
func (h *hold) lastsUntil(at time.Duration) bool {
	return h.to > at && cmp.Or(h.leaseEndAt(at), forever) > at
}

func union(set []string, more ...string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(set, more))))
}

// joinQuorums replaces the grants of quorum locks with the holds that they add up to.
func (l *locks) joinQuorums(known map[string]Lock) {
	type claim struct {
		key, token string
		worker     int
	}
	if !hasQuorum(known) {
		return
	}
	var holds []*hold
	claims := map[claim][]*hold{}
	for _, g := range l.holds {
		q, c := known[keyPattern(g.key)].Quorum, claim{key: g.key, worker: g.worker}
		if !q.has(g.server) {
			holds = append(holds, g)
			continue
		}
		if q.SharedToken {
			c.token = g.firstToken
		}
		claims[c], l.minority = append(claims[c], g), append(l.minority, g)
	}
	counted := map[*hold]bool{}
	for c, grants := range claims {
		for _, h := range known[keyPattern(c.key)].Quorum.holds(grants) {
			holds = append(holds, h)
			for _, g := range h.grants {
				counted[g] = true
			}
		}
	}
	slices.SortStableFunc(holds, func(a, b *hold) int {
		return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.key, b.key), cmp.Compare(a.token, b.token))
	})
	l.holds, l.minority = holds, slices.DeleteFunc(l.minority, func(g *hold) bool { return counted[g] })
}

func hasQuorum(known map[string]Lock) bool {
	for _, lock := range known {
		if len(lock.Quorum.Servers) > 0 {
			return true
		}
	}
	return false
}

// holds returns the spans in which one worker's grants, which are in order, are a majority.
//
//	server 1   |--------|
//	server 2     |--------|
//	server 3       |--------|
//	hold         |--------|
func (q Quorum) holds(grants []*hold) (holds []*hold) {
	var live []*hold
	var h *hold
	for _, g := range grants {
		live = append(slices.DeleteFunc(live, func(o *hold) bool { return !o.lastsUntil(g.from) }), g)
		last := q.decisive(live, func(o *hold) time.Duration { return o.to })
		if last == nil {
			continue
		}
		if h == nil || h.to <= g.from {
			h = &hold{key: g.key, token: g.token, worker: g.worker, acquire: g.acquire, from: g.from, ttl: g.ttl, grants: slices.Clone(live)}
			holds = append(holds, h)
		} else {
			h.grants = append(h.grants, g)
		}
		h.end, h.to, h.how = last.end, last.to, last.how
	}
	for _, h := range holds {
		h.leases = q.leases(h)
	}
	return holds
}

// decisive returns the grant with whose end the majority is lost, or nil if there is no majority.
func (q Quorum) decisive(grants []*hold, end func(*hold) time.Duration) *hold {
	servers := map[string]bool{}
	for _, g := range slices.SortedStableFunc(slices.Values(grants), func(a, b *hold) int { return cmp.Compare(end(b), end(a)) }) {
		servers[g.server] = true
		if len(servers) == q.majority() {
			return g
		}
	}
	return nil
}

// leases returns the leases that a majority has given to a hold.
func (q Quorum) leases(h *hold) (leases []lease) {
	var times []time.Duration
	for _, g := range h.grants {
		for _, l := range g.leases {
			if l.from >= h.from && l.from < h.to {
				times = append(times, l.from)
			}
		}
	}
	slices.Sort(times)
	for _, at := range times {
		end := func(g *hold) time.Duration { return g.leaseEndAt(at + 1) }
		switch to, n := end(q.decisive(h.grants, end)), len(leases); {
		case to <= at, n > 0 && to <= leases[n-1].to:
		case n > 0 && to-leases[n-1].to < h.ttl/20: // a further server of the same round
			leases[n-1].to = to
		default:
			leases = append(leases, lease{at, to})
		}
	}
	return leases
}

func (v evidence) quorumOf(key string) Quorum { return v.profile.Locks[keyPattern(key)].Quorum }

// isVote reports whether an event is a request to one server of a quorum lock.
func (v evidence) isVote(event int) bool {
	return v.requests[event] != "" && v.quorumOf(v.requests[event]).has(v.Events[event].Server)
}

// isAcknowledged reports whether a holder has had the replies that grant its lock.
func (v evidence) isAcknowledged(h *hold) bool {
	unanswered := func(g *hold) bool { return v.Events[g.acquire].Answered == 0 }
	if h.grants == nil {
		return !unanswered(h)
	}
	return len(slices.DeleteFunc(slices.Clone(h.grants), unanswered)) >= v.quorumOf(h.key).majority()
}

// provesLoss reports whether the reply to a question about an ended hold shows that it has ended.
// For a quorum lock, so many servers must have denied it that the rest are no majority.
func (v evidence) provesLoss(h *hold, question int) bool {
	if h.grants == nil {
		return true
	}
	denied := map[string]bool{}
	for i := h.acquire + 1; i < len(v.Events) && v.Events[i].At <= v.Events[question].Answered; i++ {
		e := &v.Events[i]
		asks := e.Worker == h.worker && e.At > h.to && v.requests[i] == h.key && !sameSite(v.Trace, i, h.acquire)
		granted := slices.ContainsFunc(h.grants, func(g *hold) bool { return g.server == e.Server && g.to > e.At })
		if asks && !granted && e.Answered > 0 && e.Answered <= v.Events[question].Answered {
			denied[e.Server] = true
		}
	}
	q := v.quorumOf(h.key)
	return len(q.Servers)-len(denied) < q.majority()
}

// minorityBefore describes a grant without a majority that a worker had got before an event, or returns "".
func (v evidence) minorityBefore(event int) string {
	for _, g := range v.minority {
		if g.worker == v.Events[event].Worker && g.acquire < event {
			q := v.quorumOf(g.key)
			return fmt.Sprintf("had %s on fewer than %d of %d servers", v.shown(g.key), q.majority(), len(q.Servers))
		}
	}
	return ""
}
