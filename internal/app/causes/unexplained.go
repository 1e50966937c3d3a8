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
	onlyDelayed := !f.Had(^trace.Delayed|trace.CutOff) && f.Timeout() == 0
	if a, _ := overlappingHolds(f, isSplit); a != nil || onlyDelayed {
		return nil
	}
	return withConflict(f, f.LastFault().Event, describeExclusion(f))
}

// unexplained applies to any run. After a fault that did more than delay a worker, it marks that fault.
func unexplained(f *facts.Facts) *Evidence {
	if a, b := overlappingHolds(f, isSplit); a != nil && f.Had(^trace.Delayed) {
		return withConflict(f, f.LastFault().Event, describeOverlap(a, b))
	}
	if s := f.DelayedReclaim(); s != nil {
		read, write := &f.Events[s.Read], &f.Events[s.Write]
		evidence := at(s.Write,
			"w%d looked for abandoned claims at %.3fs%s, and acted on what it had found at %.3fs%s.",
			read.Worker, read.At.Seconds(), innermostPlace(f, s.Read), write.At.Seconds(),
			innermostPlace(f, s.Write))
		evidence.Conflicting = []int{s.Read}
		return evidence
	}
	return withConflict(f, f.Repeated, describeExclusion(f))
}

// overlappingHolds returns the first holds that two workers have at the same time and that match, or nil.
func overlappingHolds(f *facts.Facts, match func(a, b *facts.Hold) bool) (a, b *facts.Hold) {
	for _, a := range f.Holds {
		for _, b := range f.Holds {
			overlap := a.Worker != b.Worker && a.From <= b.From && b.From < min(a.To, f.Exit(a.Worker).At)
			if overlap && match(a, b) {
				return a, b
			}
		}
	}
	return nil, nil
}

// isSplit reports whether two holds are of one key on different servers.
func isSplit(a, b *facts.Hold) bool { return a.Key == b.Key && !a.SameLock(b) }

func describeOverlap(a, b *facts.Hold) string {
	return fmt.Sprintf("w%d held %s while w%d held %s.", a.Worker, lockName(a), b.Worker, lockName(b))
}

// describeExclusion states whether the recognized locks have kept the workers apart, or returns "" if that is not
// known.
func describeExclusion(f *facts.Facts) string {
	if a, b := overlappingHolds(f.Stored(), anyHolds); a != nil {
		return describeOverlap(a, b)
	}
	all := f.Unfocused()
	if len(all.Holds) == 0 && len(all.Minority) == 0 && len(all.Refused) == 0 {
		return "No lock was recognized."
	}
	// Holds in a database do not show their rows. The threads of one replica may have been inside one hold.
	if a, _ := overlappingHolds(f, anyHolds); a != nil || f.Shared {
		return ""
	}
	if a, _ := overlappingHolds(all, anyHolds); a != nil {
		return "Apart from unrelated locks, no two workers held a recognized lock at the same time."
	}
	return "No two workers held a recognized lock at the same time."
}

func anyHolds(_, _ *facts.Hold) bool { return true }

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
		where := innermostPlace(f, use.Event)
		steps = append(steps, fmt.Sprintf("%s %s it at %.3fs%s", f.Who(use.Event), verb, when, where))
		evidence.Related = append(evidence.Related, use.Event)
	}
	if len(steps) > 0 {
		conflict := "These requests use the same data: " + strings.Join(steps, ", ") + "."
		evidence.Summary = strings.TrimSpace(summary + " " + conflict)
	}
	return evidence
}

// innermostPlace is like [place], but also names the line of an installed package, which may be where the bug is.
func innermostPlace(f *facts.Facts, event int) citation {
	e := &f.Events[event]
	if e.Line == "" || e.PackageLine == "" {
		return citation{event, e.Line + e.PackageLine}
	}
	return citation{event, e.PackageLine + ", called from " + e.Line}
}
