package serial

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Amounts can be judged without a serial run that has made the same writes.

// itemCount is the position of the number of an object's items among its totals.
var itemCount position

// totals returns the sum of each field of an object that has only a number, and that is no accident.
func (m *Model) totals(r result, object string) map[position]float64 {
	sums := map[position]float64{}
	for _, it := range r.itemsOf[object] {
		sums[itemCount]++
		for _, v := range it.values {
			at := position{it.group, v.name}
			number, err := strconv.ParseFloat(v.text, 64)
			if err == nil && v.isWhole && !m.varies(at, v.text) && !m.namesWorker[at] {
				sums[at] += number
			}
		}
	}
	return sums
}

// differ allows for the rounding of decimal fractions.
func differ(a, b float64) bool { return math.Abs(a-b) > 1e-6 }

// stableSum returns a sum whose rounding does not depend on the order of its terms, which it sorts. The largest come
// first, so that opposites cancel before they can absorb a small term.
func stableSum(terms []float64) (sum float64) {
	slices.SortFunc(terms, func(a, b float64) int {
		return cmp.Or(cmp.Compare(math.Abs(b), math.Abs(a)), cmp.Compare(a, b))
	})
	for _, term := range terms {
		sum += term
	}
	return sum
}

// countsAttempts reports whether an object only counts its writes, and a holder makes them before it has read anything.
func (m *Model) countsAttempts(r result, object string) bool {
	alone := m.runs[0].result
	precedesCheck := func(w write) bool {
		h := alone.latestHold(w.event)
		if h == nil || !w.adds {
			return false
		}
		check := alone.Find(func(e *trace.Event) bool {
			return e.Worker == h.Worker && e.At >= h.From && e.At < h.To && e.Does(trace.Read|trace.Select)
		})
		return check > w.event
	}
	totals := m.totals(r, object)
	delete(totals, itemCount)
	sum := stableSum(slices.Collect(maps.Values(totals)))
	return !differ(sum, float64(len(r.writesTo[object]))) && slices.ContainsFunc(alone.writesTo[object], precedesCheck)
}

// repeatedUpdate judges an object that a run has written more often than a peer, by comparing their totals. A balance
// that was debited twice is wrong. A total that has grown by at most one for each further write is undecided after a
// fault or a requeued job, because it may count attempts. Writes from several sites are not judged, because they may be
// the steps of work that was begun again.
func (m *Model) repeatedUpdate(r result, object string, peer reference) *difference {
	writes := r.writesTo[object]
	isBlind := func(w write) bool {
		return !w.adds && !r.followsRead(w) && !r.Events[w.event].Does(trace.Script|trace.Compare)
	}
	if len(slices.Compact(r.sitesOf(object))) > 1 || slices.ContainsFunc(writes, isBlind) {
		return nil
	}
	surplus, want := float64(len(writes)-len(peer.writesTo[object])), m.totals(peer.result, object)
	got := m.totals(r, object)
	if got[itemCount] != want[itemCount] { // the counts of the items have been compared
		return nil
	}
	var doubt *difference
	for at, total := range got {
		switch {
		case !differ(total, want[at]):
		case total < want[at], total > want[at]+surplus, len(r.Faults) == 0 && !r.putsJobBack():
			return r.wrongContents(object, peer)
		default:
			doubt = undecided(r.itemsOf[object], "a run has counted further in %s than any serial run, "+
				"which is harmless only if it counts attempts")
		}
	}
	return doubt
}

// compareTrend compares the totals of an object that each write changes by the same amount in all serial runs. It
// reports false if the object has no such total.
func (m *Model) compareTrend(r result, object string) (_ *difference, isKnown bool) {
	alone, count := m.runs[0].result, countWrites(object)
	busiest := slices.MaxFunc(m.runs, func(a, b reference) int { return count(a.result) - count(b.result) })
	sites := slices.Compact(slices.Concat(r.sitesOf(object), busiest.sitesOf(object)))
	if len(sites) > 1 || count(busiest.result) == count(alone) {
		return nil, false
	}
	first, last := m.totals(alone, object), m.totals(busiest.result, object)
	for at := range first {
		step := (last[at] - first[at]) / float64(count(busiest.result)-count(alone))
		deviates := func(s result) bool {
			return differ(m.totals(s, object)[at], first[at]+step*float64(count(s)-count(alone)))
		}
		isUneven := func(s reference) bool { return count(s.result) > 0 && deviates(s.result) }
		isAverage := differ(100*step, math.Round(100*step))
		if step == 0 || isAverage || slices.ContainsFunc(m.runs, isUneven) {
			continue
		}
		if deviates(r) {
			got := r.itemsOf[object]
			message := fmt.Sprintf("%s %q; with one worker at a time, each write changes that by the same amount",
				writesLeave(count(r)), got[0].Shown)
			return &difference{message: message, items: got}, true
		}
		isKnown = true
	}
	return nil, isKnown
}
