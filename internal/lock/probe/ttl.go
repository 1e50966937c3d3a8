package probe

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/engine"
)

// ownTTL returns the expiry of a lock whose keys get the same ones whatever its TTL is, or 0. first is the run without
// faults. A TTL that the user has chosen is not replaced: the lock then fails to use it.
func (p Prober) ownTTL(first engine.Result) time.Duration {
	expiries := expiriesOfFirstGrant(first.Recorded)
	if p.Lock.FixedTTL != 0 || len(expiries) == 0 {
		return 0
	}
	own := slices.Max(expiries)
	isChosen := p.Job.TTL != 0 && p.Job.TTL != own
	// Such a run is judged only if the lease ends in time, so the lock keeps its end elsewhere, as in a score.
	onlyCleansUp := own > first.Recorded.Header.TTL && inconclusive(first.Run) == ""
	if isChosen || onlyCleansUp || impl.CheckFixedTTL(own) != nil {
		return 0
	}
	p.Job.Unchecked = true
	other, _, _ := p.observe(calm, modeOtherTTL) // a failure has no history
	if !slices.Equal(expiriesOfFirstGrant(other.Recorded), expiries) {
		return 0
	}
	return own
}

// expiriesOfFirstGrant returns the expiries that clients give to keys until the first grant.
func expiriesOfFirstGrant(h *history.History) (expiries []time.Duration) {
	if h == nil {
		return nil
	}
	for _, e := range h.Events {
		if s := e.Server; s != nil && s.Client != "" && s.PTTL > 0 {
			expiries = append(expiries, time.Duration(s.PTTL)*time.Millisecond)
		}
		if op := e.Op; op != nil && op.F == history.Acquire && op.Type == history.OK {
			return expiries
		}
	}
	return nil
}
