package process

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/core/wait"
	"github.com/holdfast-io/holdfast/internal/world/redis/keyspace"
	"github.com/holdfast-io/holdfast/internal/world/redis/redisadmin"
	"github.com/holdfast-io/holdfast/internal/world/redis/redistrace"
)

// tracer reads the commands and events of one node. It reconnects for as long as the trace runs.
type tracer struct {
	trace *trace
	node  *node

	mu          sync.Mutex // held while an item is processed
	connections int
	role        string            // in topologies with elections
	names       map[string]string // client by address
	stream      *redistrace.Node
	last        int64    // time of the last event
	primary     bool     // of a shard; a replica only repeats its primary's commands
	source      string   // what the node was in sync with at the last snapshot; see [sourceOf]
	stale       bool     // the node has refused the last snapshot
	conn        net.Conn // that the session reads from
	out         []event  // delivered after mu is released
	syncs       map[string]chan error
	synced      []chan error // signaled after those events are delivered
	syncCount   int
}

func newTracer(t *trace, n *node) *tracer {
	tr := &tracer{trace: t, node: n, names: make(map[string]string), syncs: make(map[string]chan error)}
	tr.stream = t.keys.NewNode(tr)
	return tr
}

func (tr *tracer) run() {
	for tr.trace.ctx.Err() == nil {
		err := tr.session()
		tr.failSyncs()
		if tr.trace.ctx.Err() != nil {
			return
		}
		// Expected after a kill; the restart is noticed on reconnecting.
		tr.trace.w.cfg.Log.Debug("the trace is reconnecting", "node", tr.node.name, "err", err)
		if err := wait.For(tr.trace.ctx, 5*time.Millisecond); err != nil {
			return
		}
	}
}

// session reads the stream of one connection until it ends.
func (tr *tracer) session() error {
	ctx := tr.trace.ctx
	dialer := net.Dialer{Timeout: startupDialTimeout}
	c, err := dialer.DialContext(ctx, "tcp", tr.node.addr)
	if err != nil {
		return err
	}
	tr.mu.Lock()
	tr.conn = c
	tr.mu.Unlock()
	stop := context.AfterFunc(ctx, func() { _ = c.Close() }) // this ends the read below
	defer func() {
		stop()
		_ = c.Close() // closed twice at the end of the trace
	}()
	if _, err := c.Write([]byte(redistrace.Subscribe)); err != nil {
		return err
	}
	r := bufio.NewReaderSize(c, 1<<18)
	if err := c.SetReadDeadline(time.Now().Add(waitBound)); err != nil {
		return err
	}
	for {
		line, _, err := keyspace.ReadItem(r)
		if err != nil {
			return err
		}
		if line == "OK" {
			break
		}
	}
	if err := c.SetReadDeadline(time.Time{}); err != nil {
		return err
	}
	if err := tr.connected(ctx); err != nil {
		return err
	}
	tr.failSyncs() // what was sent before the stream began is not in it
	for {
		line, push, err := keyspace.ReadItem(r)
		if err != nil {
			return err
		}
		tr.take(line, push, r.Buffered() == 0)
	}
}

// take handles one item of the stream. idle means that no more data has arrived.
func (tr *tracer) take(line string, push []string, idle bool) {
	tr.mu.Lock()
	defer tr.unlock()
	tr.stream.Push(push)
	if c, ok := keyspace.ParseMonitor(line); ok {
		live := !tr.stream.CatchingUp()
		tr.stream.Command(c)
		if live && c.From != "lua" {
			tr.handleReplicaOf(c)
			tr.takeSync(c)
		}
	} else if line != "" {
		tr.trace.w.cfg.Log.Warn("cannot parse a line of MONITOR", "node", tr.node.name, "line", line)
	}
	if idle {
		tr.stream.Idle(tr.node.clock.shows())
	}
}

// takeSync completes the [tracer.sync] that sent a command, if any.
func (tr *tracer) takeSync(c keyspace.Command) {
	if c.Name == "ECHO" && len(c.Args) == 2 && tr.syncs[c.Args[1]] != nil {
		tr.synced = append(tr.synced, tr.syncs[c.Args[1]])
		delete(tr.syncs, c.Args[1])
	}
}

// IsReplica implements [redistrace.Source].
func (tr *tracer) IsReplica() bool {
	w := tr.trace.w
	return tr.role == redisadmin.Replica || w.clustered() && !tr.primary || w.masterOf(tr.node.name) != ""
}

// Sender implements [redistrace.Source]. It learns the names of connections from their commands.
func (tr *tracer) Sender(c keyspace.Command) (client string, own bool) {
	name := ""
	switch {
	case c.Name == "CLIENT" && len(c.Args) == 3 && strings.EqualFold(c.Args[1], "SETNAME"):
		name = c.Args[2]
	case c.Name == "WAITAOF":
		tr.syncEveryWrite()
	case c.Name == "HELLO":
		for i := 2; i+1 < len(c.Args); i++ {
			if strings.EqualFold(c.Args[i], "SETNAME") {
				name = c.Args[i+1]
			}
		}
	}
	if tr.isClient(name) {
		tr.names[c.From] = name
	}
	_, own = tr.node.own.Load(c.From)
	return tr.names[c.From], own
}

// syncEveryWrite changes holdfast's own nodes to appendfsync always, because a client waits for their disks.
func (tr *tracer) syncEveryWrite() {
	const timeout = 100 * time.Millisecond
	if len(tr.trace.w.cfg.Existing) > 0 {
		return
	}
	for _, other := range tr.trace.tracers {
		ctx, cancel := context.WithTimeout(tr.trace.ctx, timeout)
		_ = redisadmin.SyncEveryWrite(ctx, other.node.direct) // a node that is down gets it at a later WAITAOF
		cancel()
	}
}

func (tr *tracer) isClient(name string) bool {
	return slices.Contains(tr.trace.w.clientNames, name)
}

// Emit implements [redistrace.Source].
func (tr *tracer) Emit(ev history.Server, at time.Time) {
	tr.out = append(tr.out, tr.trace.stamp(tr, ev, at))
}

// unlock releases mu and then delivers the pending events, because the receiver may inject a fault into
// this node.
func (tr *tracer) unlock() {
	out := tr.out
	tr.out = nil
	var done []chan error
	done, tr.synced = tr.synced, nil
	tr.mu.Unlock()
	for _, ev := range out {
		if ev.promoted {
			tr.trace.wg.Go(func() { tr.trace.w.confirm(tr.node.name, ev.at) })
			continue
		}
		tr.trace.w.cfg.OnServer(ev.server, ev.at)
	}
	for _, c := range done {
		c <- nil
	}
}

// reportAll reports every lock key that the node holds.
func (tr *tracer) reportAll(cmd string) {
	tr.mu.Lock()
	defer tr.unlock()
	tr.stream.ReportAll(cmd, tr.node.clock.shows())
}

// sync waits until a marker command has come back through the stream. If the stream reconnects, the
// marker may be lost, so it is sent again.
func (tr *tracer) sync(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, waitBound)
	defer cancel()
	for {
		err := tr.mark(ctx)
		if !errors.Is(err, errTraceLost) || wait.For(ctx, roleEvery/10) != nil {
			return err
		}
	}
}

// mark sends one marker command and waits for it.
func (tr *tracer) mark(ctx context.Context) error {
	done := make(chan error, 1)
	tr.mu.Lock()
	tr.syncCount++
	mark := fmt.Sprintf("%s-%s-%d", "holdfast-sync", tr.node.name, tr.syncCount)
	tr.syncs[mark] = done
	tr.mu.Unlock()
	if err := tr.echo(ctx, mark); err != nil {
		return err
	}
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// echo puts a marker into the stream. A node that is loading data executes ECHO without showing it, which
// the refusal of the command before it reveals.
func (tr *tracer) echo(ctx context.Context, mark string) error {
	_, err := tr.node.direct.Pipelined(ctx, func(p redis.Pipeliner) error {
		p.DBSize(ctx)
		p.Echo(ctx, mark)
		return nil
	})
	if redis.HasErrorPrefix(err, "LOADING") {
		return errTraceLost
	}
	return err
}

func (tr *tracer) failSyncs() {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	for mark, done := range tr.syncs {
		done <- errTraceLost
		delete(tr.syncs, mark)
	}
}
