package model

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/world/leases"
)

// ampleTTL returns a TTL that no hold can use up with a logged pause and a clock step. It is twice their sum, because
// a lock may wait for half of its lease before it renews.
func (q Question) ampleTTL() time.Duration {
	longest := max(q.Use.Hold, q.work.Longest()) + q.Pauses.Longest()
	if q.Clocks.Yearly > 0 {
		longest += q.Clocks.Size
	}
	return 2 * longest
}

// otherTTLs returns the other TTLs to evaluate: from an eighth of the question's to eight times as much, and on to an
// ample one. The rate can stay level over several doublings, and then fall when the TTL passes the next long pause.
func (q Question) otherTTLs(lock impl.Spec) []time.Duration {
	if lock.FixedTTL > 0 {
		return nil
	}
	var out []time.Duration
	granted := leases.Granted(cluster.Topology(lock.Store))
	for x := 0.125; x <= 8 || x/2*float64(q.TTL) < float64(q.ampleTTL()); x *= 2 {
		t := time.Duration(x * float64(q.TTL)).Truncate(granted.Unit)
		if x != 1 && t >= LeastTTL && t <= MostTTL && granted.Has(t) && !slices.Contains(out, t) {
			out = append(out, t)
		}
	}
	return out
}

// An improvement is negligible below a tenth of the harm, or below one case in a hundred years.
const (
	littleShare  = 0.1
	littleYearly = 0.01
)

// enough returns the first TTL that no longer one improves on. It returns 0 if one that was not tried might, because
// the longest is not ample and leaves more than a negligible risk.
func enough(all []*Answer, ample time.Duration) time.Duration {
	if len(all) == 0 {
		return 0
	}
	if last := all[len(all)-1]; last.TTL < ample && max(last.TwoHolders.Yearly, last.LostWrite.Yearly) > littleYearly {
		return 0
	}
	for i, a := range all {
		improves := func(b *Answer) bool {
			return better(b.TwoHolders, a.TwoHolders) || better(b.LostWrite, a.LostWrite)
		}
		if !slices.ContainsFunc(all[i+1:], improves) {
			return a.TTL
		}
	}
	return 0
}

func better(a, than Estimate) bool {
	return than.Yearly-a.Yearly > max(littleShare*than.Yearly, littleYearly)
}
