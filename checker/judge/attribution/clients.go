package attribution

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
)

// Overstay is the time for which a holder acted without a lease.
type Overstay struct {
	*facts.Acquisition
	// The lease ended between Ended and EndedBy, which differ if the trace does not show its renewals.
	// Until is the end of the act.
	Ended, EndedBy, Until int64
}

// together returns the time in which all of some holders had been granted the lock, and none had finally left.
func together(holds []*facts.Acquisition) facts.Interval {
	all := facts.Interval{To: facts.Never}
	for _, a := range holds {
		all = facts.Interval{From: max(all.From, a.Done), To: min(all.To, a.BeliefEnd)}
	}
	return all
}

// Overstays returns the holders that had no lease when their overlap began or, if there are none, when it ended.
func (t *Trace) Overstays(holds []*facts.Acquisition) (all []Overstay) {
	overlap := together(holds)
	for _, at := range []int64{overlap.From, overlap.To - 1} {
		for _, a := range holds {
			if ended, by := a.Outstayed(at); a.Held() && ended <= at {
				all = append(all, t.overstay(a, ended, at, ended+by))
			}
		}
		if len(all) > 0 {
			break
		}
	}
	return all
}

func (t *Trace) overstay(a *facts.Acquisition, ended, seen, until int64) Overstay {
	o := Overstay{Acquisition: a, Ended: ended, EndedBy: ended, Until: until}
	if a.Claim != nil && a.Claim.HasSession {
		// A client may give its session up long before the key ends, because an election prolongs every lease.
		o.Ended = min(ended, a.LeaseStart+t.ttl-int64(float64(t.ttl)*t.History.Header.Drift))
	}
	switch {
	case a.Alias != "":
	case t.renews():
		o.EndedBy = seen
	default: // the lease of an acquire that has waited may have begun only as it returned
		o.EndedBy = max(ended, min(seen, a.Done+t.ttl))
	}
	return o
}

// LateAccesses returns the reads and writes of a violation that reached the resource after their hold or its lease.
func (t *Trace) LateAccesses(v *checker.Found) (all []Overstay) {
	for _, i := range v.Ops {
		a, at := t.AcquisitionAt(i), t.timeOf(i)
		if a == nil || !a.Held() {
			continue
		}
		ended, _ := a.Outstayed(at)
		if ended = min(ended, a.BeliefEnd); ended <= at {
			all = append(all, t.overstay(a, ended, at, at))
		}
	}
	return all
}

// PausePast returns the pause that made a holder overstay, or nil. Either a long pause covered the end of the lease,
// or the pauses during the last lease were as long as the overstay.
func (t *Trace) PausePast(o Overstay) (longest *Fault) {
	from, total := max(o.Invoked, o.Ended-t.ttl), int64(0)
	for _, x := range t.faults.During(from, o.Until) {
		if !x.is(pause) || !x.affects(o.Client) {
			continue
		}
		if x.Start <= o.EndedBy && x.Stop >= o.Ended && x.length() >= 2*t.margin() {
			return x
		}
		total += min(x.Stop, o.Until) - max(x.Start, from)
		if longest == nil || x.length() > longest.length() {
			longest = x
		}
	}
	if total+t.Slack() < o.Until-o.EndedBy || total < t.Slight() {
		return nil
	}
	return longest
}

// Slight returns the length below which a delay makes no call fail or time out.
func (t *Trace) Slight() int64 { return t.ttl / 400 }

// Hindrance returns a fault that can have failed a client's request to a node in [from, to], or delayed it by at
// least the given length. It returns nil if there is none. An empty node stands for any server.
func (t *Trace) Hindrance(client, node string, from, to, least int64) *Fault {
	x := t.faultDuring(from, to, func(x *Fault) bool {
		isEnough := x.length() >= least || x.breaksConnections()
		return isEnough && t.liesBetween(x, client, node) && !t.hasFollowed(client, x, from, to)
	})
	if x != nil || node == "" {
		return x
	}
	// A client learns of a broken connection only with its next request.
	idleSince := int64(0)
	if earlier := t.within(t.commands[link{client, node}], 0, from-1); len(earlier) > 0 {
		idleSince = t.timeOf(earlier[len(earlier)-1])
	}
	return t.faultDuring(idleSince, from, func(x *Fault) bool {
		return idleSince > 0 && x.breaksConnections() && t.liesBetween(x, client, node)
	})
}

// hasFollowed reports whether a fault replaced the primary before [from, to], and the client reached the new one.
func (t *Trace) hasFollowed(client string, x *Fault, from, to int64) bool {
	if !x.is(failover, history.Promotion) || len(x.On) != 2 || t.timeOf(x.StartIndex) > from+t.Slight() {
		return false
	}
	return len(t.within(t.commands[link{client, x.On[1]}], x.Start, min(to, from+t.margin()))) > 0
}

// liesBetween reports whether a fault is on a client, on a node, or on a link between them.
func (t *Trace) liesBetween(x *Fault, client, node string) bool {
	if x.is(clock, clientClock, flush, evict) {
		return false
	}
	isServer := func(name string) bool {
		_, isClient := t.byClient[name]
		return name == node || node == "" && !isClient && name != cluster.Resource
	}
	return slices.ContainsFunc(x.On, func(on string) bool {
		from, to, isLink := strings.Cut(on, "->")
		if !isLink {
			return on == client || isServer(on)
		}
		return from == client && isServer(to) || to == client && isServer(from)
	})
}

// Refusal returns the error with which a node, because of its state, answered a client's last command in
// [from, to], or "". An error that a retry would get from any node is the lock's, unless a fault injected it.
func (t *Trace) Refusal(client, node string, from, to int64) string {
	sent := t.within(t.commands[link{client, node}], from, to)
	if len(sent) == 0 {
		return ""
	}
	last := &t.History.Events[sent[len(sent)-1]]
	code, _, _ := strings.Cut(last.Server.Reply, " ")
	isRefused := facts.IsError(code) && !IsRejection(code)
	switch {
	case code == "NOSCRIPT":
		isRefused = t.forgotScripts(node, last.T)
	case facts.IsError(code) && t.InjectedError(node, last.T):
		isRefused = true
	}
	if !isRefused {
		return ""
	}
	return fmt.Sprintf("%s answered %s with %s at %s", node, client, code, t.At(last.T))
}

// IsRejection reports whether an error code means that the command itself is wrong.
func IsRejection(code string) bool {
	return code == "CROSSSLOT" || code == "WRONGTYPE" || code == "ERR"
}

// InjectedError reports whether a fault made a node answer with errors at a time.
func (t *Trace) InjectedError(node string, at int64) bool {
	return nil != t.faultDuring(at, at, func(x *Fault) bool { return x.is(errorReply) && x.affects(node) })
}

// forgotScripts reports whether a node had lost its script cache by a time, or never had its primary's.
func (t *Trace) forgotScripts(node string, at int64) bool {
	since, ok := t.scriptsLost[node]
	return ok && since <= at
}

// Obstacle describes what kept a client from a node in [from, to], or returns "". See [Trace.Hindrance].
func (t *Trace) Obstacle(client, node string, from, to, least int64) string {
	if x := t.Hindrance(client, node, from, to, least); x != nil {
		return fmt.Sprintf("%s hindered %s", x, client)
	}
	for _, each := range t.nodes {
		if why := t.Refusal(client, each, from, to); why != "" && (node == "" || node == each) {
			return why
		}
	}
	return ""
}

// RenewalObstacle describes what kept a holder from renewing on a quorum during its last lease, or returns "".
// A brief fault fails at most one attempt, and so counts only for a lock that makes attempts.
func (t *Trace) RenewalObstacle(o Overstay) string {
	from, least := max(o.LeaseStart, o.Ended-t.ttl), t.ttl/50
	obstacle := func(node string) string {
		x := t.Hindrance(o.Client, node, from, o.EndedBy, least)
		if x != nil && x.length() < least && !t.hasRenewal && o.Key != "" {
			return t.Refusal(o.Client, node, from, o.EndedBy)
		}
		return t.Obstacle(o.Client, node, from, o.EndedBy, least)
	}
	if o.Key == "" || t.OneCounts() && t.hasRenewal { // any server may take part in a failover or a WAIT
		return obstacle("")
	}
	why, reachable := "", 0
	start := t.indexAt(max(from, o.Done))
	for _, node := range t.nodes {
		if t.stayOf(o.Acquisition, node, start) == nil {
			continue
		}
		switch here, x := obstacle(node), t.absenceOn(o.Acquisition, node, t.indexAt(o.Ended-t.margin())); {
		case here != "":
			why = here
		case x.fate == lost || x.fate == expiredEarly:
			if why == "" && t.hasRenewal {
				why = t.evidenceOf(o.Acquisition, []absence{x}).Acts[0].What
			}
		case x.fate == present:
			reachable++
		}
	}
	if reachable >= t.Quorum() {
		return ""
	}
	return why
}

// indexAt returns the index of the first event after a time.
func (t *Trace) indexAt(at int64) int {
	return sort.Search(len(t.History.Events), func(i int) bool { return t.timeOf(i) > at })
}

// MissedReply returns the fault that lost or delayed a node's reply to one command of a client in [from, to].
// It returns nil if there is none, or if the client missed several replies.
func (t *Trace) MissedReply(client, node string, from, to int64) *Fault {
	missed := slices.DeleteFunc(t.faults.During(from, to), func(x *Fault) bool {
		return !x.missesReply() || x.length() < t.Slight() || !t.liesBetween(x, client, "")
	})
	if len(missed) != 1 || !t.liesBetween(missed[0], client, node) {
		return nil
	}
	return missed[0]
}

// CanceledRelease returns the fault that canceled the context of an acquisition's release, or nil.
func (t *Trace) CanceledRelease(a *facts.Acquisition) *Fault {
	return t.faultDuring(a.Invoked, a.ReleaseInvoked, func(x *Fault) bool {
		return x.is(cancelsNext) && x.affects(a.Client) && x.Start >= a.Invoked
	})
}

// BrokenConnection returns a fault that can have ended a holder's connection before a time, or nil. Others may
// evict a subscriber that does not answer, but PostgreSQL waits until the connection is cut.
func (t *Trace) BrokenConnection(a *facts.Acquisition, before int64) *Fault {
	h := &t.History.Header
	return t.faultDuring(a.LeaseStart, before, func(x *Fault) bool {
		endsIt := x.breaksConnections() && x.Start >= a.LeaseStart || x.length() >= t.Slight()
		switch {
		case !endsIt || !t.liesBetween(x, a.Client, "") || x.is(kill) && x.Start < a.LeaseStart:
			return false
		case t.mayBeSession():
			closesSession := x.losesMessage() && x.until >= a.Done && a.Claim == nil // a claim is a row
			return x.is(cut, partition, disconnect, kill) || closesSession
		}
		return h.Subscribed
	})
}

// mayBeSession reports whether the lock may be a session of PostgreSQL. A lease that can be extended is in a row.
func (t *Trace) mayBeSession() bool {
	h := &t.History.Header
	return h.Topology == string(cluster.Postgres) && !h.Has(impl.AbilityExtend)
}

// WriteObstacle returns a fault that held up a holder or its way to the resource during its hold, or nil.
func (t *Trace) WriteObstacle(o Overstay) *Fault {
	if x := t.Hindrance(o.Client, "", o.LeaseStart, o.Until, t.Slight()); x != nil {
		return x
	}
	return t.Hindrance(o.Client, cluster.Resource, o.LeaseStart, o.Until, t.Slight())
}

// PausedAfterWork reports whether a pause began when its client had finished its work, so that no notification
// could reach it before its write.
func (t *Trace) PausedAfterWork(x *Fault) bool {
	for _, e := range slices.Backward(t.History.Events[:x.StartIndex]) {
		if e.Op != nil && x.affects(e.Op.Client) {
			return slices.Contains([]string{history.Worked, history.Check, history.Write}, e.Op.F)
		}
	}
	return false
}

// WrongClock returns a step of at least a twentieth of the TTL by which a client's clock was wrong during
// [from, to], or nil.
func (t *Trace) WrongClock(from, to int64) *Fault {
	return t.faultDuring(from, to, func(x *Fault) bool {
		return x.is(clientClock) && max(x.amount, -x.amount) >= t.margin()
	})
}

// Election returns a failover during [from, to] in which the servers chose the new primary, or nil.
func (t *Trace) Election(from, to int64) *Fault {
	return t.faultDuring(from, to, func(x *Fault) bool { return x.is(failover) && len(x.On) == 1 })
}
