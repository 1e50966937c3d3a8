package facts

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Reclaim is recovery code that looks for abandoned claims in one request, and takes them back in another. What it has
// found may be outdated by then.
//
//	holder    claim   its time is up            release
//	reclaimer                         Read               Write
type Reclaim struct {
	Read, Write int
	// HasOwnClaim is true if the reclaimer's worker also holds such a claim, so that a pause would stop its holder too.
	HasOwnClaim bool
	object      string
}

// Reclaims returns the first reclaim of each kind in a run.
func (f *Facts) Reclaims() (reclaims []Reclaim) {
	if len(f.Profile.Claims) == 0 {
		return nil
	}
	seen := map[trace.Hash]bool{}
	changes := changesOf(f.Trace, nil)
	for _, c := range changes {
		claim, isClaimed := f.Profile.Claims[c.item.Key.Pattern]
		if !isClaimed || seen[stepOf(c.Event)] || c.Worker > f.Workers || (c.store == SetMember && !c.removes) {
			continue
		}
		read := f.queryBefore(c)
		isChange := func(other *change) bool { return other.event == read && other.isCertain() }
		if read < 0 || slices.ContainsFunc(changes, isChange) || !f.findsAbandoned(read, c, &claim) {
			continue
		}
		seen[stepOf(c.Event)] = true
		hasOwnClaim := f.AnyHold(func(h *Hold) bool {
			return h.Key.Pattern == c.item.Key.Pattern && h.Worker == c.Worker && h.From < c.At && c.At <= h.stands
		})
		reclaims = append(reclaims, Reclaim{read, c.event, hasOwnClaim, c.object})
	}
	return reclaims
}

// DelayedReclaim returns the reclaim that the run's last fault has held up between its two requests, or nil.
func (f *Facts) DelayedReclaim() *Reclaim {
	fault := f.LastFault()
	for _, s := range f.Reclaims() {
		isBetween := s.Read <= fault.Event && fault.Event <= s.Write
		if fault.Is(trace.Delayed) && isBetween && fault.Worker == f.Events[s.Write].Worker {
			return &s
		}
	}
	return nil
}

// queryBefore returns the request about the same table or set whose reply has led to a change, or -1. Other threads
// of the worker may poll at the same time, so a request with a cutoff is preferred.
func (f *Facts) queryBefore(c *change) (query int) {
	if slow := f.FaultWith(trace.SlowReply); slow != nil && slow.Worker == c.Worker {
		e := &f.Events[slow.Event]
		if slices.Contains(e.Objects, c.object) && c.At >= e.End() && c.At-e.End() <= trace.NoticeableDelay {
			return slow.Event
		}
	}
	query = -1
	for i := neighbor(f.Trace, c.event, c.object, -1); i >= 0; i = neighbor(f.Trace, i, c.object, -1) {
		e := &f.Events[i]
		switch {
		case c.At-e.At-f.DelayOf(c.Worker, trace.Paused, e.At, c.At) > trace.NoticeableDelay:
			return query
		case e.Answered == 0 || e.Answered > c.At || e.Got(trace.NoScript|trace.Unchanged|trace.False):
		case e.Does(trace.Lock) && e.InTransaction: // the rows cannot change before the write
		case len(cutoffAges(f.Trace, e, true)) > 0:
			return i
		case query < 0:
			query = i
		}
	}
	return query
}

// findsAbandoned reports whether a request has looked for the claim that a change takes back.
func (f *Facts) findsAbandoned(read int, c *change, claim *Claim) bool {
	e := &f.Events[read]
	if c.isVague && len(cutoffAges(f.Trace, e, false)) > 0 {
		return true
	}
	return f.AnyHold(func(h *Hold) bool {
		isItem := h.Location == c.item || (c.isVague && h.Key.Pattern == c.item.Key.Pattern)
		isOwnUpdate := h.Worker == c.Worker && len(cutoffAges(f.Trace, e, false)) == 0
		isFormerHolder := h.Worker != c.Worker && slices.Contains(claim.Updates, stepOf(c.Event)) && h.stands != c.at
		return isItem && h.isOverdue(e.At) && !isOwnUpdate && !isFormerHolder
	})
}

// ChangesDuring returns, for a run whose last fault delays a reclaim, when the table or the set was changed during that
// delay. It has the first change of each kind. These are the times after which the reclaim's findings are outdated.
func (f *Facts) ChangesDuring(s Reclaim) (delays []time.Duration) {
	fault := f.LastFault()
	if !fault.Is(trace.Delayed) {
		return nil
	}
	from, seen := f.Events[fault.Event].At, map[trace.Hash]bool{}
	for _, c := range changesOf(f.Trace, nil) {
		isDuring := c.object == s.object && c.At > from && c.at < from+fault.For
		if isDuring && c.isCertain() && !seen[stepOf(c.Event)] {
			seen[stepOf(c.Event)] = true
			delays = append(delays, f.Events[c.commit].End()-from)
		}
	}
	return delays
}
