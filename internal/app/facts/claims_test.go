package facts_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

func TestClaims(t *testing.T) {
	textcase.Check(t, "testdata/claims", textcase.Views{
		"claims": storeViews["claims"], "refusals": storeViews["refusals"], "leases": showLeases,
		"loss": showProofsOfLoss, "takeover": showTakeover, "work": showWorkingRequests, "reclaims": showReclaims,
		"delayed": showDelayedReclaim, "endangers": showEndangering, "spans": showSpans, "looks": showLooks,
	})
}

// showSpans shows the claims without the locks that their statements take in the database.
func showSpans(f *facts.Facts) (lines []string) {
	for _, h := range f.Stored().Holds {
		line := fmt.Sprintf("claimed: w%d %s-%s", h.Worker, textcase.Time(h.From), textcase.Time(h.To))
		if h.Ending == facts.StillHeld && h.MayBeReleased() {
			line += ", or released earlier"
		}
		lines = append(lines, line)
	}
	return lines
}

func showWorkingRequests(f *facts.Facts) []string { return listRequests(f, "work", f.IsWork) }

func showLooks(f *facts.Facts) []string {
	unrelated := f.UnrelatedRequests()
	looks := listRequests(f, "look", func(event int) bool { return f.HoldAfterRead(event) != nil })
	return append(looks, listRequests(f, "unrelated", func(event int) bool { return unrelated[event] })...)
}

func showReclaims(f *facts.Facts) (lines []string) {
	for _, s := range f.Reclaims() {
		read, write := &f.Events[s.Read], &f.Events[s.Write]
		lines = append(lines, fmt.Sprintf("reclaim: w%d reads at %s and writes at %s; has a claim itself: %t",
			write.Worker, textcase.Time(read.At), textcase.Time(write.At), s.HasOwnClaim))
	}
	if len(lines) == 0 {
		return []string{"reclaim: none"}
	}
	return lines
}

func showDelayedReclaim(f *facts.Facts) []string {
	s := f.DelayedReclaim()
	if s == nil {
		return []string{"no reclaim is delayed"}
	}
	return []string{fmt.Sprint("the delayed reclaim is outdated after ", f.ChangesDuring(*s))}
}

// showEndangering asks a watcher about each request before it is sent, as the runner does in an experiment.
func showEndangering(f *facts.Facts) []string {
	watcher, growing := facts.NewWatcher(f.Profile), *f.Trace
	return listRequests(f, "must wait", func(event int) bool {
		e := &f.Events[event]
		growing.Events = f.Events[:event]
		growing.Accesses = slices.DeleteFunc(slices.Clone(f.Accesses), func(a trace.Access) bool { return a.At > e.At })
		lives := func(worker int) bool { return f.Exit(worker).At > e.At }
		return watcher.Endangers(&growing, e, e.At, lives)
	})
}
