package search

import (
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/orders"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// turnsOf describes, for package orders, the requests that the runner released one at a time. It covers only
// the first half of the run, because the second half is left for the workers to finish.
func turnsOf(f *facts.Facts) (turns []orders.Turn) {
	type workerSite struct {
		worker int
		site   orders.Hash
	}
	keys := map[int][]string{}
	for _, a := range f.UsesOfKeys() {
		keys[a.Event] = append(keys[a.Event], fmt.Sprintln(a.Server, keyID(a.Key)))
	}
	uncommitted := map[int][]string{}
	seen := map[workerSite]bool{}
	for _, i := range f.Turns {
		e := &f.Events[i]
		if e.At > f.Stop/2 {
			break
		}
		t := orders.Turn{
			Worker: e.Worker, At: e.At, Site: orders.HashOf(e.Line, fmt.Sprint(e.Site)),
			OnLock: f.TouchesLock(i) || e.Does(trace.Lock),
			Writes: (e.Works() || e.Does(trace.Lock)) && !f.IsRefused(i),
		}
		id := workerSite{e.Worker, t.Site}
		if seen[id] && !t.OnLock {
			// Derive a different hash for the later iterations of a loop. orders.Reverse tries each pair of
			// sites only once, and a later iteration may race where the first does not.
			t.Site++
		}
		seen[id] = true
		switch {
		case f.IsBrokerTraffic(i):
		case e.Kind == trace.Redis:
			t.Data = keys[i]
		case e.Kind == trace.File:
			t.Data = f.FilesOf(i)
		case e.Does(trace.Commit): // the writes of a transaction show when it commits
			t.Data, t.Writes = slices.Concat(e.Tables(), uncommitted[e.Worker]), true
			delete(uncommitted, e.Worker)
		case len(e.Tables()) > 0:
			t.Data = e.Tables()
			if t.Writes {
				uncommitted[e.Worker] = append(uncommitted[e.Worker], e.Tables()...)
			}
		case t.Writes || e.Kind.IsCall():
			t.Data = []string{string(e.Kind)}
		}
		for _, h := range f.HeldAt(i) {
			if h.Acquire != i {
				t.Held = append(t.Held, keyID(h.Key))
			}
		}
		turns = append(turns, t)
	}
	return turns
}

func keyID(k trace.Key) string { return fmt.Sprintln(k.Name, k.Database, k.Pattern) }
