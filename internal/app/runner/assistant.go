package runner

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// An assistant is a server that works for the preparation or the check, and not for the plan. Like them, it suffers no
// faults and leaves no events. It is either started for that purpose, or is the heir of a worker: the same process,
// which is frozen instead of killed when the worker is stopped.

// startAssistants starts one replica of each program that is a server. They must be dismissed.
func (r *run) startAssistants() (servers []*Client) {
	setting := *r.setting
	setting.Uncopied, setting.Verified = NoCopies, nil // the originals are for other times
	setting.replicas = &roster{program: r.setting.replicas.program, serves: r.setting.Serves()}
	for _, program := range r.ServerPrograms {
		setting.replicas.all = append(setting.replicas.all, plan.Replica{Program: program, Number: 1})
	}
	for i := range max(len(r.ServerPrograms), 1) {
		c := r.newClient(i+1, commandNumber)
		c.Setting, c.assists = &setting, true
		servers = append(servers, c)
	}
	r.locked(func() { r.assistants = servers })
	r.startTogether(servers)
	return servers
}

// startTogether starts servers for the preparation or the check. The run proves nothing unless all get ready.
func (r *run) startTogether(servers []*Client) {
	var starts sync.WaitGroup
	for _, c := range servers {
		starts.Go(func() {
			c.sleepToSlot(0)
			c.start(r.app.Worker)
			c.awaitReady(r.now() + listenTimeout)
		})
	}
	starts.Wait()
	for _, c := range servers {
		if c.Ended() || !c.isReady() {
			c.Unknown(fmt.Sprintf("a server that was started for %s or the check did not get ready: %s",
				prepareName, c.lastWords()))
		}
	}
}

// lastWords returns an excerpt of what a server has printed.
func (c *Client) lastWords() string {
	var lines []string
	c.run.locked(func() { lines = c.log.output })
	if !c.assists {
		lines = c.run.rawLines(c.Worker)
	}
	return c.WithDirections(cmp.Or(format.OneLine(format.Excerpt(lines)), "it printed nothing"))
}

// dismiss kills assistants.
func (r *run) dismiss(servers []*Client) {
	for _, c := range servers {
		c.end(trace.Exit{Stopped: true})
		c.kill(c.running())
	}
	isDismissed := func(c *Client) bool { return slices.Contains(servers, c) }
	r.locked(func() { r.assistants = slices.DeleteFunc(r.assistants, isDismissed) })
}

// currentAssistants returns the assistants that have not been dismissed.
func (r *run) currentAssistants() []*Client {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.assistants)
}

// stop ends a worker whose time is over. A server that is at rest gets an heir if the check needs one.
func (c *Client) stop() {
	r := c.run
	isWanted := c.CheckCalls && !c.restartsForCheck && !r.Probed && c.pausedFor() <= 0
	if isWanted && !c.Ended() && r.canStop(c.Worker) {
		r.locked(c.bequeath)
	}
	c.end(trace.Exit{Stopped: true})
}

// bequeath gives a server an heir, unless the worker is a probe. The caller holds the run's mutex.
func (c *Client) bequeath() {
	r := c.run
	if len(c.ports) == 0 || c.instance == nil || c.Worker > r.Workers || c.heir.Load() != nil {
		return
	}
	heir := r.newClient(c.Worker, c.Worker)
	heir.assists, heir.thawed = true, make(chan struct{})
	heir.instance, heir.ports, heir.listenedAt = c.instance, slices.Clone(c.ports), c.listenedAt
	r.assistants = append(r.assistants, heir)
	c.heir.Store(heir)
}

// acting returns the client for which the actor's process works now.
func (c *Client) acting() *Client { return cmp.Or(c.heir.Load(), c) }

// awaitThaw blocks an heir until the check begins, so that it changes nothing that the run has left.
func (c *Client) awaitThaw() {
	if c.thawed == nil {
		return
	}
	select {
	case <-c.thawed:
		return
	default:
	}
	select {
	case <-c.thawed:
		time.Sleep(untilSlot(c.slot(), 0))
	case <-c.killed:
	}
}
