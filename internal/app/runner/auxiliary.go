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

// An auxiliary server works for the preparation or the check, and not for the plan. Like them, it suffers no faults and
// leaves no events. It is either started for that purpose, or kept from the run: the process of a worker is then frozen
// instead of killed when the worker is stopped.

// startAuxiliaries starts one replica of each program that is a server. The caller must kill them.
func (r *run) startAuxiliaries() (servers []*Client) {
	setting := *r.setting
	setting.Uncopied, setting.Verified = NoCopies, nil // the originals are for other times
	setting.replicas = &roster{program: r.setting.replicas.program, serves: r.setting.Serves()}
	for _, program := range r.ServerPrograms {
		setting.replicas.all = append(setting.replicas.all, plan.Replica{Program: program, Number: 1})
	}
	for i := range max(len(r.ServerPrograms), 1) {
		c := r.newClient(i+1, commandNumber)
		c.Setting, c.isAuxiliary = &setting, true
		servers = append(servers, c)
	}
	r.locked(func() { r.auxiliaries = servers })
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
	if !c.isAuxiliary {
		lines = c.run.rawLines(c.Worker)
	}
	return c.WithDirections(cmp.Or(format.OneLine(format.Excerpt(lines)), "it printed nothing"))
}

// killAuxiliaries ends the given auxiliary servers.
func (r *run) killAuxiliaries(servers []*Client) {
	for _, c := range servers {
		c.end(trace.Exit{Stopped: true})
		c.kill(c.running())
	}
	isKilled := func(c *Client) bool { return slices.Contains(servers, c) }
	r.locked(func() { r.auxiliaries = slices.DeleteFunc(r.auxiliaries, isKilled) })
}

// currentAuxiliaries returns the auxiliary servers that have not been killed.
func (r *run) currentAuxiliaries() []*Client {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.auxiliaries)
}

// stop ends a worker whose time is over. A server that is at rest is kept if the check needs one.
func (c *Client) stop() {
	r := c.run
	isWanted := c.CheckCalls && !c.restartsForCheck && !r.Probed && c.pausedFor() <= 0
	if isWanted && !c.Ended() && r.canStop(c.Worker) {
		r.locked(c.keepForCheck)
	}
	c.end(trace.Exit{Stopped: true})
}

// keepForCheck turns a worker's server into an auxiliary one, unless the worker is a probe. The caller holds
// the run's mutex.
func (c *Client) keepForCheck() {
	r := c.run
	if len(c.ports) == 0 || c.instance == nil || c.Worker > r.Workers || c.kept.Load() != nil {
		return
	}
	kept := r.newClient(c.Worker, c.Worker)
	kept.isAuxiliary, kept.thawed = true, make(chan struct{})
	kept.instance, kept.ports, kept.listenedAt = c.instance, slices.Clone(c.ports), c.listenedAt
	r.auxiliaries = append(r.auxiliaries, kept)
	c.kept.Store(kept)
}

// acting returns the client for which the actor's process works now.
func (c *Client) acting() *Client { return cmp.Or(c.kept.Load(), c) }

// awaitThaw blocks a kept server until the check begins, so that it changes nothing that the run has left.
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
