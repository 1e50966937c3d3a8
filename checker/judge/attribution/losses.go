package attribution

import (
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
)

// This file has the evidence for a lease whose token the trace does not show. Some faults prove a loss whatever
// the key is called: a restart without data between two grants has destroyed the first. Others, such as a failover,
// may or may not have, and leave the cause undetermined.

// window is the time in which servers had to keep something.
type window struct {
	// It was stored between from and certain, and was missed at to.
	from, certain, to int64
	// gain is how far a clock must have moved forward to expire it, and sureGain how far that certainly does.
	gain, sureGain int64
	what           string
}

// lossesInHold returns the evidence that the servers had ended a hold by a time.
func (t *Trace) lossesInHold(a *facts.Acquisition, at int64) Evidence {
	ended, _ := a.Outstayed(at)
	ended = max(ended, a.LeaseEnd)
	w := window{from: a.LeaseStart, certain: a.Done, to: at, gain: ended - at, what: a.Client + "'s lock"}
	switch {
	case a.Claim != nil && a.Claim.HasSession && a.Claim.To > at: // the servers still had it
		return Evidence{}
	case t.mayBeSession() && t.BrokenConnection(a, at) != nil: // a session has no expiry that a clock could reach
		return Evidence{}
	case t.renews(): // its renewals are invisible too
		w.gain, w.sureGain = max(w.gain, t.margin()), t.ttl
	case ended <= at:
		return Evidence{}
	}
	return t.lossesBetween(w)
}

// losesData reports whether a fault may remove keys.
func (x *Fault) losesData() bool { return x.is(kill, flush, evict) && !x.KeepsKeys() }

// isBlind reports whether the trace may lack keys of the lock.
func (t *Trace) isBlind() bool {
	return len(t.nodes) == 0 || len(t.History.Header.Untraced) > 0 || t.History.Header.Subscribed
}

func (t *Trace) lossesBetween(w window) Evidence {
	e := Evidence{due: facts.Never, spare: facts.Never}
	for _, i := range t.within(t.losses, w.from, w.to+t.Slack()) {
		node := t.History.Events[i].Server.Node
		if !slices.ContainsFunc(e.Acts, func(a Act) bool { return a.Nodes[0] == node }) {
			what := fmt.Sprintf("%s lost its keys at %s", node, t.At(t.timeOf(i)))
			e.Acts = append(e.Acts, Act{Nodes: []string{node}, What: what})
		}
	}
	var suspect *Fault
	// Steps that are each too small may add up, and rates multiply.
	gained, rates := map[string]float64{}, map[string]float64{}
	for _, x := range t.faults.During(w.from, w.to) {
		isPossible, isCertain := t.destroys(x, w)
		if x.is(clock) && !t.History.Header.Subscribed {
			for _, node := range x.On {
				gain := float64(x.gain(w.from, w.to))
				if x.Rate > 1 {
					earlier := max(1, rates[node])
					gain, rates[node] = gain*earlier, x.Rate*earlier
				}
				gained[node] += gain
				isPossible = isPossible || gained[node] >= float64(w.gain)
			}
		}
		switch {
		case isCertain:
			e.Acts = append(e.Acts, Act{Nodes: x.On, ByClock: x.is(clock), What: fmt.Sprintf("%s ended %s", x, w.what)})
		case isPossible && suspect == nil:
			suspect = x
		}
	}
	switch {
	case e.Proves() && t.BeyondTolerance(e.Acts):
		return e
	case e.Proves():
		e.Acts, e.Doubt = nil, e.Acts[0].What+", but no trace shows whether a vote depended on that"
	case suspect != nil:
		e.Doubt = fmt.Sprintf("no trace shows whether %s survived %s", w.what, suspect)
	}
	return e
}

// destroys reports whether a fault may have destroyed what the servers had to keep, and whether it certainly has.
func (t *Trace) destroys(x *Fault, w window) (isPossible, isCertain bool) {
	h := &t.History.Header
	at := t.timeOf(x.StartIndex)
	switch {
	case h.Subscribed: // it has no key and no expiry
		return false, false
	case x.is(clock):
		gain := x.gain(w.from, w.to)
		mayIgnoreSteps := h.Topology == string(cluster.Etcd) || h.Topology == string(cluster.ZooKeeper)
		isSure := gain != facts.Never && !mayIgnoreSteps && x.gain(w.certain, w.to) >= max(w.gain, w.sureGain)
		return gain >= w.gain, isSure
	case x.changesPrimary():
		// A primary that was replaced earlier may still be granting.
		isDuring := at >= w.from || len(x.On) == 1
		isTracedPromotion := !t.isBlind() && len(x.On) == 2 && !x.is(migrate)
		hasNoKeys := isTracedPromotion && len(t.within(t.promotions, x.Start, at+t.Slack())) == 0
		return isDuring || x.KeepsOldPrimary || x.is(history.Promotion), hasNoKeys && at >= w.from
	case !x.losesData() || !t.isBlind(): // a trace reports what is lost
		return false, false
	}
	return x.Start >= w.from, x.LosesAllKeys() && x.Start >= w.certain
}

// BeyondTolerance reports whether acts involve more nodes than the topology is meant to survive.
func (t *Trace) BeyondTolerance(acts []Act) bool {
	tolerated := 0
	if h := &t.History.Header; h.Topology == string(cluster.Independent) && t.Quorum() > 1 {
		tolerated = (h.Nodes - 1) / 2
	}
	nodes := map[string]bool{}
	for _, act := range acts {
		for _, node := range act.Nodes {
			nodes[node] = true
		}
	}
	return len(nodes) > tolerated
}
