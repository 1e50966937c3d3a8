package confirm

import (
	"maps"
	"slices"
	"sort"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/checker/judge/attribution"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
)

// observedHarm returns the violations that callers saw without the server trace. Their
// events are indices into h.
func observedHarm(h *history.History) []violation {
	index := untracedEvents(h)
	var all []violation
	for _, r := range checker.Seen(h) {
		for _, v := range r.Violations {
			all = append(all, renumbered(violation{r.Name, v}, func(i int) int { return index[i] }))
		}
	}
	return all
}

// withoutTrace returns an observed violation with its events as indices into [checker.Untraced] of h.
func withoutTrace(h *history.History, v violation) violation {
	index := untracedEvents(h)
	return renumbered(v, func(i int) int { return sort.SearchInts(index, i) })
}

// untracedEvents returns the indices of the events that are not part of the server trace.
func untracedEvents(h *history.History) (index []int) {
	for i := range h.Events {
		if h.Events[i].Server == nil {
			index = append(index, i)
		}
	}
	return index
}

func renumbered(v violation, number func(int) int) violation {
	v.Ops, v.Roles = slices.Clone(v.Ops), maps.Clone(v.Roles)
	for n, i := range v.Ops {
		v.Ops[n] = number(i)
	}
	for role, i := range v.Roles {
		v.Roles[role] = number(i)
	}
	return v
}

// isExplained reports whether faults alone account for a harm, whatever the lock does: a server lost a key or kept it
// for too long, or a fault made a holder or its write late. ignorePauses is for a pause that a lock must survive.
func isExplained(t *attribution.Trace, harm violation, ignorePauses bool) bool {
	if t.Servers(harm.check, &harm.Found).Implicates() {
		return true
	}
	header := &t.History.Header
	switch {
	case harm.check == checks.Liveness:
		wait := waitOf(t, harm)
		return t.Prolonged(wait.From, wait.To)
	case harm.check == checks.Updates:
		return slices.ContainsFunc(t.LateAccesses(&harm.Found), func(o attribution.Overstay) bool {
			return t.WriteObstacle(o) != nil
		})
	case harm.Kind != checker.Overrun || header.Has(impl.AbilityUntil) || ignorePauses:
		return false
	}
	return slices.ContainsFunc(t.Overstays(t.Parties(&harm.Found)), func(o attribution.Overstay) bool {
		return t.PausePast(o) != nil || !header.Has(impl.AbilityLost) && t.RenewalObstacle(o) != ""
	})
}

// waitOf returns the time from the first acquire of a violation of liveness until its last one returned.
func waitOf(t *attribution.Trace, wait violation) facts.Interval {
	start, end := t.Span(&wait.Found)
	for _, a := range t.Parties(&wait.Found) {
		end = max(end, a.Done)
	}
	return facts.Interval{From: start, To: end}
}

// harmIndex has the violations that callers saw in a run.
type harmIndex struct {
	trace *attribution.Trace
	all   []violation
	// byEvent has the positions in all of the violations that involve an event, and waits those of a blocked lock.
	byEvent map[int][]int
	waits   []int
	// unexplained has the sorted times of the violations of each name that the faults do not account for.
	unexplained map[string][]int64
}

func indexHarm(trace *attribution.Trace, h *history.History) *harmIndex {
	x := &harmIndex{trace: trace, all: observedHarm(h), byEvent: map[int][]int{}, unexplained: map[string][]int64{}}
	for n, v := range x.all {
		for _, i := range v.Ops {
			x.byEvent[i] = append(x.byEvent[i], n)
		}
		if v.Kind == checker.NoGrant {
			x.waits = append(x.waits, n)
		}
		if _, last := trace.Span(&v.Found); !isExplained(trace, v, true) {
			name := checks.Name(v.check, v.Kind)
			x.unexplained[name] = append(x.unexplained[name], last)
		}
	}
	for _, times := range x.unexplained {
		slices.Sort(times)
	}
	return x
}

// nearby is within how many TTLs an experiment may shift a harm that it did not cause.
const nearby = 10

// hasLike reports whether the run has the same kind of harm as an experiment has at a time, for no known reason.
func (x *harmIndex) hasLike(harm violation, at int64) bool {
	times, distance := x.unexplained[checks.Name(harm.check, harm.Kind)], nearby*int64(x.trace.History.Header.TTL)
	n, _ := slices.BinarySearch(times, at-distance)
	return n < len(times) && times[n] <= at+distance
}

// about returns the harm that involves the events or the holders of a suspicion, and every blocked lock.
func (x *harmIndex) about(s *suspicion) (all []violation) {
	positions := slices.Concat(x.waits, x.byEvent[s.holder()])
	for _, i := range s.Ops {
		positions = append(positions, x.byEvent[i]...)
	}
	for _, a := range s.holders {
		positions = append(positions, x.byEvent[a.DoneIndex]...)
	}
	slices.Sort(positions)
	for _, n := range slices.Compact(positions) {
		all = append(all, x.all[n])
	}
	return all
}
