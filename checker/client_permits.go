package checker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker/facts"
)

// scanPermits finds more holders than permits. As for a mutex, the lock is broken if more
// guaranteed leases overlap than there are permits; otherwise a holder outlived its lease (overrun).
//
//	2 permits
//	0    c1 and c2 are granted one each; their leases end at 10
//	3    c2's permit is swept, by a client whose clock is ahead
//	3.1  c3 is granted one: broken, since three are guaranteed at 3.1
//	10   or else: c1 is paused, and its permit is swept, rightly
//	10.1 c3 is granted one while c1 believes: overrun, by c1
func (o *overlaps) scanPermits(held []*facts.Acquisition, permits int) {
	var active []span
	for _, s := range o.facts.beliefs(held) {
		active = slices.DeleteFunc(active, func(earlier span) bool { return earlier.To <= s.From })
		active = append(active, s)
		if len(active) > permits {
			o.addExcess(active, s, permits)
		}
		if len(o.pairs) >= maxPairs {
			return
		}
	}
}

// addExcess records, once, a grant that exceeded the number of permits.
func (o *overlaps) addExcess(active []span, last span, permits int) {
	key := [2]int{last.a.DoneIndex, last.a.DoneIndex}
	if o.pairs[key] {
		return
	}
	all := make([]*facts.Acquisition, 0, len(active))
	both := facts.Interval{From: last.From, To: facts.Never}
	for _, s := range active {
		all = append(all, s.a)
		both.To = min(both.To, s.To)
	}
	slices.SortStableFunc(all, func(a, b *facts.Acquisition) int { return cmp.Compare(a.DoneIndex, b.DoneIndex) })
	o.pairs[key] = true
	kind := Overrun
	if permitsOvercommitted(all, last.a, permits) {
		kind = Broken
	}
	o.note(kind, func() Found { return o.facts.permitViolation(kind, all, permits, both) })
}

// permitsOvercommitted reports whether more guaranteed leases overlap than there are permits, during a lease of the
// newest holder. An earlier excess among the others is a violation of its own.
func permitsOvercommitted(all []*facts.Acquisition, newest *facts.Acquisition, permits int) bool {
	var leases []facts.Interval
	for _, a := range all {
		leases = append(leases, a.Guaranteed...)
	}
	return slices.ContainsFunc(facts.Deep(leases, permits+1), func(in facts.Interval) bool {
		return in.From < in.To && slices.ContainsFunc(newest.Guaranteed, in.Overlaps)
	})
}

// permitViolation describes too many holders, which must be in grant order.
func (f evidence) permitViolation(kind string, all []*facts.Acquisition, permits int, both facts.Interval) Found {
	found := Found{Kind: kind, Roles: Roles{RoleHolder: all[0].DoneIndex, RoleRival: all[len(all)-1].DoneIndex}}
	var ends []int
	var words []string
	first, stale := all[0], all[0]
	for _, a := range all {
		found.Ops = append(found.Ops, a.DoneIndex)
		if a.BeliefEndIndex >= 0 {
			ends = append(ends, a.BeliefEndIndex)
		}
		words = append(words, fmt.Sprintf("%s (granted at %s)", a.Named(all), f.At(a.Done)))
		if lastGuarantee(a) < lastGuarantee(stale) {
			stale = a
		}
	}
	found.Ops = append(found.Ops, ends...)
	last := len(words) - 1
	whose := "although the lease of each was guaranteed: the lock broke its promise"
	if kind == Overrun {
		whose = fmt.Sprintf("and %s, whose lease had ended at %s, outlived it by %s", stale.Named(all), f.At(lastGuarantee(stale)), f.Long(stale.BeliefEnd-lastGuarantee(stale)))
	}
	found.suspects = f.Active(first.Done, both.From)
	if kind == Overrun {
		found.late = f.overstays(both.From, all...)
	}
	found.Summary = fmt.Sprintf("at %s %d believed that they hold one of the %d permits of %s, %s and %s, %s.",
		f.At(both.From), len(all), permits, f.TheLock(first.Lock), strings.Join(words[:last], ", "), words[last], whose)
	return found
}
