package bounds

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/core/text"
	"github.com/holdfast-io/holdfast/internal/world/leases"
)

var errNoTTL = errors.New("the answer depends on the TTL, which the bounds lack: add ttl: with the one in production")

// longTTL returns the longest TTL that is worth trying. It outlasts a hold with all faults by far, if the servers grant
// that much.
func (d deployment) longTTL(b Bounds) time.Duration {
	longestHold := b.Work + b.Pause + b.ClockStep.By + b.LateMessage + b.CutOff
	ttl := max(reach*b.TTL, 2*longestHold).Round(time.Second)
	return min(ttl, MaxDuration, leases.Granted(d.topology).Most)
}

// suggestTTL adds to the unknown answers for bounds without a TTL which one would be enough.
func (s *Search) suggestTTL(ctx context.Context, r *Result, b Bounds) {
	// The limit of a TTL is searched up to [reach] times this one, which also covers the wait for a silent node.
	const least = 4 * time.Second
	d, _ := s.lock.deploy(b)
	b.TTL = max(d.longTTL(r.Bounds), least)
	if s.CanRun(ctx, b) != nil {
		return
	}
	var needed float64
	for _, harm := range b.Harms {
		limit := s.Limit(ctx, b, harm, TTL)
		if limit.Status == LimitUnknown {
			return
		}
		needed = max(needed, limit.Value)
	}
	answer := s.Verdict(ctx, b.With(TTL, needed))
	if answer.Verdict == NoProgress { // behind a fence, a TTL that is too short for the work loses no update
		answer = s.Verdict(ctx, b)
	}
	advice := "With a TTL of %s, the search still found harm."
	switch answer.Verdict {
	case NoHarmFound:
		r.LeastTTL, advice = answer.Bounds.TTL, "The shortest TTL with which the search found no harm is %s."
	case Unknown, NoProgress:
		return
	}
	for i := range r.Answers {
		r.Answers[i].Reason += ". " + fmt.Sprintf(advice, text.Duration(answer.Bounds.TTL))
	}
}
