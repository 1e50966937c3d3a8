package search

import (
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// weighMatches finds out whether --once would see work that is done twice. It would not if the
// matches include something that differs each time.
func (c *calibration) weighMatches() (result, error) {
	if !c.mayPass() {
		return result{}, nil
	}
	again, err := c.repeatWork(c.alone)
	if err != nil {
		return result{}, err
	}
	if again != nil && !shareAMatch(c.alone.Matches, again.Matches) {
		pair := quotePair(c.alone.Matches[0], again.Matches[0])
		if exchangeTheSame(c.examine(c.alone), c.examine(again)) {
			return result{doubt: because(BlindOnce, pair)}, nil
		}
		return untested(Lookalikes, pair), nil
	}
	for _, o := range c.judged() {
		if pair := lookalikes(o.Matches); pair != "" {
			return untested(Lookalikes, pair), nil
		}
	}
	return result{}, nil
}

func quotePair(a, b trace.Match) string {
	const maxLength = 200
	return fmt.Sprintf("%.*q and %.*q", maxLength, a.Shown, maxLength, b.Shown)
}

// repeatWork runs one worker again on the same data, a moment later and with other random numbers.
// It returns nil if the matches give no reason for that, or if the run cannot be compared.
func (c *calibration) repeatWork(alone *outcome) (*outcome, error) {
	// nudge is enough to change a precise timestamp, but rarely the second or a scheduler's period.
	const nudge = 3 * time.Millisecond
	if len(alone.Matches) == 0 || !alone.Matches[0].Invented {
		return nil, nil
	}
	later := plan.Plan{Starts: []time.Duration{nudge}, Stop: alone.Stop + nudge}
	again, err := c.executor.execute(Job{Plan: later, Fresh: true, Reseeded: true})
	if err != nil || len(again.Matches) == 0 {
		return nil, err
	}
	return again, nil
}

func shareAMatch(a, b []trace.Match) bool {
	return slices.ContainsFunc(a, func(m trace.Match) bool {
		return slices.ContainsFunc(b, func(other trace.Match) bool { return other.Content == m.Content })
	})
}

// lookalikes quotes two matches of different workers that seem to name the same work, or returns "".
func lookalikes(matches []trace.Match) string {
	first := map[trace.Hash]trace.Match{}
	for _, m := range matches {
		other, ok := first[m.Work]
		if !ok {
			first[m.Work] = m
		} else if other.Worker != m.Worker && other.Content != m.Content { // a response may repeat a server's line
			return quotePair(other, m)
		}
	}
	return ""
}

// exchange is a request with its reply.
type exchange struct {
	content, reply trace.Hash
	// lock is set instead of content and reply for a request about a lock that gets released, because the
	// lock's random token differs in every run.
	lock   trace.Key
	opaque bool
}

// exchangeTheSame reports whether two runs are known to have the same requests and replies. Any difference
// in their output then comes from within the worker, so a second worker that does the same work would print
// a different text.
func exchangeTheSame(a, b *facts.Facts) bool {
	return slices.EqualFunc(exchanges(a), exchanges(b), func(x, y exchange) bool { return x == y && !x.opaque })
}

// exchanges returns the requests of a run, without the loading of scripts.
func exchanges(f *facts.Facts) (all []exchange) {
	for i := range f.Events {
		switch e, lock := &f.Events[i], f.LockAt(i); {
		case !e.IsRequest(), e.Got(trace.NoScript):
		case f.TouchesLock(i) && f.Profile.Locks[lock.Pattern].Released && touchesOnly(f, i, lock):
			all = append(all, exchange{lock: lock})
		default:
			all = append(all, exchange{content: e.Content, reply: e.Reply, opaque: e.Opaque})
		}
	}
	return all
}

func touchesOnly(f *facts.Facts, event int, key trace.Key) bool {
	return !slices.ContainsFunc(f.UsesOf(event), func(u facts.Use) bool { return u.Access != nil && u.Key != key })
}
