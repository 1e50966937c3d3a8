package simulator

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/lists"
	"github.com/holdfast-io/holdfast/internal/engine/blame"
	"github.com/holdfast-io/holdfast/internal/lock/harness/play"
)

// A Go lock runs in the run's bubble, which is fast. If it cannot, and package hosted has made it able to, each of its
// lock objects runs in a process instead. The reasons continue the sentence "Each client runs as a process, because".

const (
	reasonAddress = "the lock connects to a node's address by itself"
	reasonSkew    = "the lock reads the time of day from its machine"
	reasonMutex   = "a goroutine waits for a mutex"
)

// needsProcesses returns why a run must not even begin in the bubble, or "".
func needsProcesses(c play.Config) string {
	switch {
	case !c.Lock.CanUseProcesses():
		return ""
	case c.Lock.NeedsProcesses != "":
		return c.Lock.NeedsProcesses
	case !c.Lock.WallClock && c.JumpsClientClock():
		return reasonSkew
	}
	return ""
}

// inProcesses executes a run with its clients in processes.
func inProcesses(ctx context.Context, c play.Config, why string) *play.Result {
	c.InProcesses = true
	switch err := c.Lock.Prepare(ctx, lockObjects(c)); {
	case ctx.Err() != nil:
		return &play.Result{Err: play.ErrInterrupted}
	case err != nil:
		const format = "each client needs a process in virtual time, because %s, but %v"
		return &play.Result{Skipped: fmt.Sprintf(format, why, err)}
	}
	r := skipIfCutShort(c, runWithStorage(ctx, c, new(watchdog)))
	r.Processes = why
	return r
}

// lockObjects returns how often a run calls the lock's constructor.
func lockObjects(c play.Config) int {
	if c.Lock.IsManager {
		return c.Scenario.Clients
	}
	return c.Scenario.Clients * len(c.Scenario.Workload.Names())
}

// reasonForDial returns why a process would help a lock whose own connection has failed like this, or "".
func reasonForDial(evidence string) string {
	if strings.Contains(evidence, cluster.SimHost) {
		return reasonAddress
	}
	return ""
}

var hasAbandoned atomic.Bool

// HasAbandonedRun reports whether this process has given up a bubble, whose goroutines may hold mutexes for ever.
func HasAbandonedRun() bool { return hasAbandoned.Load() }

// stuckCalls returns the stacks of the goroutines that are in the lock's code.
func (s *stage) stuckCalls() string {
	if s.run.InProcesses {
		return strings.Join(s.processes.ask(cluster.Child.Stuck), "\n\n")
	}
	return blame.Stuck(blame.OfLastRun(blame.Stacks()), true)
}

// processes are those of a run's lock objects.
type processes struct {
	mu  sync.Mutex
	all []cluster.Child
}

func (p *processes) adopt(process cluster.Child) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.all = append(p.all, process)
}

func (p *processes) list() []cluster.Child {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.all)
}

// ask returns the different answers of the processes that have one.
func (p *processes) ask(question func(cluster.Child) string) (answers []string) {
	for _, process := range p.list() {
		if answer := question(process); answer != "" {
			answers = lists.AppendNew(answers, answer)
		}
	}
	return answers
}

func (p *processes) kill() {
	for _, process := range p.list() {
		process.Kill()
	}
}
