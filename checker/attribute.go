package checker

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker/facts"
)

// leftBehind are the kinds of violations that any earlier fault may have led to,
// by the state that it left behind.
var leftBehind = []string{NoGrant, ShutOut, NoTTLKey}

// attribute sets a violation's Fault to the suspects that were active or, if there are none, its
// Earlier to those that ended before its first op but may still be the cause. Others are omitted:
//
//	0.5   the partition begins
//	20.5  it is healed
//	55    c1 outlives a lease that it was granted at 40: no fault was active, and
//	      no request that the partition may have held up has to do with it
func (f evidence) attribute(v *Found) {
	first := f.beginning(v)
	var active, earlier []*facts.Fault
	for _, x := range v.suspects {
		switch {
		case x.Ends() >= first:
			active = append(active, x)
		case slices.Contains(leftBehind, v.Kind), v.Kind != Overrun && x.Ends() >= first-x.Holds(f.History.Header.TTL) && f.heldUpFor(x, v):
			earlier = append(earlier, x)
		}
	}
	v.Fault = facts.InWords(active)
	v.ClientClock = slices.ContainsFunc(active, func(x *facts.Fault) bool { return x.Fault == "client-clock" })
	if len(active) == 0 {
		v.Earlier = facts.InWords(earlier)
	}
	f.assignCommonRoles(v, append(active, earlier...))
}

// beginning returns when a violation's first op began. An acquisition begins with its grant on
// the server, or with its invoke if Ops lists the invoke or the trace does not show the grant.
func (f evidence) beginning(v *Found) int64 {
	first := int64(facts.Never)
	for _, i := range v.Ops {
		e := &f.History.Events[i]
		acq, t := 0, e.T
		switch {
		case e.Op != nil:
			acq = e.Op.Acq
		case e.Resource != nil:
			acq = e.Resource.Acq
		}
		if a := f.ByAcq[acq]; a != nil {
			t = min(t, a.Invoked)
			if a.Held() && a.Alias != "" && i != a.InvokeIndex {
				t = a.LeaseStart
			}
		}
		first = min(first, t)
	}
	return first
}

// heldUpFor reports whether a fault may have delayed a request of a client involved in a violation.
func (f evidence) heldUpFor(x *facts.Fault, v *Found) bool {
	nodes := []string{"resource"}
	for _, p := range f.Keys.Places {
		nodes = append(nodes, p.Node)
	}
	return slices.ContainsFunc(v.Ops, func(i int) bool {
		client := facts.ClientOf(&f.History.Events[i])
		return client != "" && slices.ContainsFunc(nodes, func(node string) bool {
			return x.Holds(f.History.Header.TTL) > 0 && (x.Hits(client, node) || x.DelaysRequest(client, node))
		})
	})
}
