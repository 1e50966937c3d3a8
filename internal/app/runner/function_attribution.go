package runner

import (
	"cmp"
	"regexp"
	"runtime/debug"
	"time"
)

// In a shared Go replica, a handler's goroutine and the goroutines that it starts are attributed to the
// handler's request. This is exact, so [attribution] has to guess only for other goroutines.

var (
	goroutineID = regexp.MustCompile(`^goroutine (\d+)`)
	parentID    = regexp.MustCompile(` in goroutine (\d+)\n`)
)

// lineage returns the ID of this goroutine, and the ID of its parent or "".
func lineage() (id, parent string) {
	stack := debug.Stack()
	if m := parentID.FindSubmatch(stack); m != nil {
		parent = string(m[1])
	}
	return string(goroutineID.FindSubmatch(stack)[1]), parent
}

// worksFor notes whose request the calling goroutine handles.
func (g *goroutine) worksFor(worker int) {
	if !g.client.run.Shared {
		return
	}
	id, _ := lineage()
	g.mu.Lock()
	defer g.mu.Unlock()
	g.workers[id] = worker
}

// caller returns the worker for which the calling goroutine acts in a shared replica, or 0.
func (g *goroutine) caller() int {
	woken, shared := g.client.run.attribution.woken(sameWake)
	if !shared || !g.client.isWorker() {
		return 0
	}
	id, parent := lineage()
	g.mu.Lock()
	defer g.mu.Unlock()
	g.workers[id] = cmp.Or(g.workers[id], g.workers[parent])
	return cmp.Or(g.workers[id], woken)
}

// assign records that the replica is now known to work for a worker. It ignores worker 0.
func (a *attribution) assign(worker int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if worker != 0 {
		a.worker, a.at = worker, time.Now()
	}
}
