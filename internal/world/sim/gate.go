package sim

import (
	"sync"
	"time"
)

// gate blocks a paused client. Every interaction of a client with the outside passes through it: reads
// that return, writes, dials, and the steps of its workload.
type gate struct {
	mu      sync.Mutex
	shut    bool
	waiting []func() // in order of arrival
}

// resumeStagger is the interval at which a client's goroutines resume after a pause. If they resumed
// together they would race for shared state, and one seed could give two histories.
const resumeStagger = time.Microsecond

// pass returns at once while the gate is open, and otherwise when it opens.
func (g *gate) pass() {
	for {
		g.mu.Lock()
		if !g.shut {
			g.mu.Unlock()
			return
		}
		turn := make(chan struct{})
		g.waiting = append(g.waiting, func() { close(turn) })
		g.mu.Unlock()
		<-turn
	}
}

func (g *gate) isShut() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.shut
}

// later queues f to run when the gate opens. If the gate is open, it does nothing and returns false.
func (g *gate) later(f func()) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.shut {
		g.waiting = append(g.waiting, f)
	}
	return g.shut
}

// close closes the gate and reports whether it was open.
func (g *gate) close() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	was := !g.shut
	g.shut = true
	return was
}

// open opens the gate and resumes the waiters in order of arrival.
func (g *gate) open() {
	g.mu.Lock()
	waiting := g.waiting
	g.shut, g.waiting = false, nil
	g.mu.Unlock()
	for i, f := range waiting {
		if i == 0 {
			f()
			continue
		}
		time.AfterFunc(time.Duration(i)*resumeStagger, f)
	}
}
