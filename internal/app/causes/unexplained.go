package causes

import (
	"fmt"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// These rules name no cause. They state what is known about the locks and the data.

// unexplainedAfterFault applies if a fault did more than delay a worker. It leaves one case to be reported
// as a race: two workers hold the same key on different servers, as after a fallback to another server.
func unexplainedAfterFault(f *facts.Facts) *Evidence {
	onlyDelayed := !f.Had(^trace.Delayed) && f.Timeout() == 0
	if a, _ := overlappingHolds(f, true); a != nil || onlyDelayed {
		return nil
	}
	return withConflict(f, f.LastFault().Event, describeExclusion(f))
}

// unexplained applies to any run.
func unexplained(f *facts.Facts) *Evidence {
	onlySplitLocks := f.Had(^trace.Delayed)
	a, b := overlappingHolds(f, onlySplitLocks)
	if a == nil {
		return withConflict(f, f.Repeated, describeExclusion(f))
	}
	culprit := f.Repeated
	if onlySplitLocks {
		culprit = f.LastFault().Event
	}
	summary := fmt.Sprintf("w%d held %s while w%d held %s.", a.Worker, lockName(a), b.Worker, lockName(b))
	return withConflict(f, culprit, summary)
}

// overlappingHolds returns the first holds in Redis that two workers have at the same time, or nil.
// With onlySplit they must be holds of one key on different servers.
func overlappingHolds(f *facts.Facts, onlySplit bool) (a, b *facts.Hold) {
	holds := f.InRedis().Holds
	for _, a := range holds {
		for _, b := range holds {
			overlap := a.Worker != b.Worker && a.From <= b.From && b.From < min(a.To, f.Exit(a.Worker).At)
			isSplit := a.Key == b.Key && !a.SameLock(b)
			if overlap && (isSplit || !onlySplit) {
				return a, b
			}
		}
	}
	return nil, nil
}

func describeExclusion(f *facts.Facts) string {
	switch {
	case len(f.Holds) == 0 && len(f.Minority) == 0:
		return "No lock was recognized."
	case f.Shared:
		return "" // the threads of one replica may have been inside one hold
	}
	return "No two workers held a lock at the same time."
}

// withConflict returns evidence that also lists the requests which best explain a race.
func withConflict(f *facts.Facts, culprit int, summary string) *Evidence {
	evidence := &Evidence{Culprit: culprit, Summary: summary}
	var steps []string
	for _, use := range f.Conflict() {
		verb := "wrote"
		if use.Reads {
			verb = "read"
		}
		when := f.Events[use.Event].At.Seconds()
		steps = append(steps, fmt.Sprintf("%s %s it at %.3fs%s", f.Who(use.Event), verb, when, place(f, use.Event)))
		evidence.Related = append(evidence.Related, use.Event)
	}
	if len(steps) > 0 {
		conflict := "These requests use the same data: " + strings.Join(steps, ", ") + "."
		evidence.Summary = strings.TrimSpace(summary + " " + conflict)
	}
	return evidence
}
