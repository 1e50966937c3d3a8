package simservers

import (
	"cmp"
	"context"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/world/redis/keyspace"
	"github.com/holdfast-io/holdfast/internal/world/redis/redisadmin"
	"github.com/holdfast-io/holdfast/internal/world/redis/redistrace"
	"github.com/holdfast-io/holdfast/internal/world/redis/resp"
)

// trace is the state of the server trace that is not a node's.
type trace struct {
	redistrace.Trace
	subscribed bool
	// readSlots is set once a client has sent a CLUSTER command, and asked has the nodes that got any.
	readSlots bool
	asked     map[string]bool
}

// node is a server, including a sentinel, as the clients and the trace see it.
type node struct {
	*server
	world *World
	// stream is nil for a sentinel and in an ensemble, and monitor until its connection is open.
	stream  *redistrace.Node
	monitor *monitor
	// watch is the connection on which a member of etcd reports its changes, once it is open.
	watch *keyWatch
	// stale means that the node's keys may have changed without a trace.
	stale           bool
	replica, synced bool
	deposing        bool              // it was asked to replace its primary, and has not yet
	promotedAt      time.Time         // of a promotion that the sentinels have not announced yet
	mustRejoin      bool              // it has yet to be directed to the current primary
	senders         map[string]string // clients by their addresses
	current         *execution
	sends           []func() // what the current turn has written to clients
	errorReply      errorReply
	disk            disk
}

// monitor receives the stream of a node.
type monitor struct {
	socket   *socket
	received []byte
}

func (m *monitor) receive(data []byte) { m.received = append(m.received, data...) }
func (*monitor) end()                  {}

func (w *World) addNodes() {
	w.trace.Trace = redistrace.Trace{
		LockNames: w.cfg.LockNames, LockKeys: w.cfg.LockKeys, Topology: w.cfg.Topology,
		NumericTokens: true, Contents: w.cfg.Contents,
	}
	w.trace.asked = map[string]bool{}
	for i, s := range w.net.servers {
		n := &node{server: s, world: w, senders: map[string]string{}}
		if i < w.cfg.Nodes && w.cfg.Ensemble == nil {
			w.traced = append(w.traced, n)
			n.stream = w.trace.NewNode(n)
			n.stream.Positions = w.template.positions
			n.replica = w.cfg.Topology.Replicates() && i > 0 || w.cfg.Topology == cluster.RedisCluster && i >= w.admin.Primaries()
			n.synced = n.replica
		}
		if w.cfg.Fsync {
			s.beforeTurn = n.sync
		}
		s.afterTurn = n.afterTurn
		w.nodes = append(w.nodes, n)
	}
	w.primary = w.nodes[0]
	if w.cfg.Topology == cluster.Etcd && w.cfg.OnEntry != nil {
		w.keys = newEtcdKeys()
	}
}

// wall returns the time on the node's wall clock.
func (n *node) wall() time.Time { return time.Unix(0, n.net.now+n.clock.offset(n.net.now)) }

// Sender implements [redistrace.Source].
func (n *node) Sender(c keyspace.Command) (client string, own bool) {
	if n.current != nil && c.From == n.current.session.addr {
		n.current.executed = true
	}
	return n.senders[c.From], c.From == ownAddress
}

var ownAddress = cluster.SimAddress(ownPort)

// IsReplica implements [redistrace.Source].
func (n *node) IsReplica() bool { return n.replica }

// Emit implements [redistrace.Source].
func (n *node) Emit(ev history.Server, _ time.Time) {
	w := n.world
	ev.Node, ev.Clock = n.name, n.wall().Sub(w.start).Nanoseconds()
	var callers []uintptr
	if x := n.current; x != nil && ev.Client == x.session.peer.Client() {
		callers = x.Callers
		if ev.Cmd == x.Name && x.summary != "" {
			ev.Reply = x.summary
		}
	}
	w.effects = append(w.effects, func() {
		if callers != nil {
			w.cfg.OnCallers(&ev, callers)
		}
		if w.cfg.OnServer != nil {
			w.cfg.OnServer(&ev)
		}
	})
}

// afterTurn reports the trace of a turn before its replies, so that a fault can strike between the two.
func (n *node) afterTurn() {
	if m := n.monitor; m != nil && len(m.received) > 0 {
		m.received = n.interpret(m.received)
	}
	if n.current != nil && n.stream != nil {
		n.current.traceRefusal()
	}
	n.world.effects = append(n.world.effects, n.sends...)
	n.sends = n.sends[:0]
}

func (n *node) interpret(stream []byte) (rest []byte) {
	for {
		value, rest, err := resp.Parse(stream)
		if err != nil {
			n.stream.Idle(n.wall())
			return stream
		}
		stream = rest
		switch v := value.(type) {
		case string:
			if c, ok := keyspace.ParseMonitor(v); ok {
				n.stream.Command(c)
			}
		case resp.Push:
			parts := make([]string, len(v))
			for i := range v {
				parts[i], _ = v[i].(string)
			}
			n.stream.Push(parts)
		}
	}
}

// observe brings the trace up to date with the servers that have changed their state.
func (w *World) observe() {
	for _, n := range w.nodes {
		if !n.responds() || !n.listens(n.port) {
			continue
		}
		if n.stream != nil && (n.monitor == nil || n.monitor.socket.closed) {
			n.attach()
			w.net.err = cmp.Or(w.net.err, n.configureErrors()) // it may have restarted
		}
		if w.keys != nil {
			n.observeKeys()
		}
		if !n.logged {
			continue
		}
		n.logged = false
		switch {
		case n.stream != nil:
			n.observeRole()
		case w.cfg.Ensemble == nil:
			w.observeSentinel(n)
		}
	}
}

func (n *node) attach() {
	n.stale = n.stale || n.monitor != nil
	n.logged = n.logged || n.stale
	m := &monitor{}
	n.monitor, m.socket = m, n.connect(m, ownPort)
	n.write(m.socket, []byte(redistrace.Subscribe))
}

// refresh reads the node's keys if they are stale. That fails while its cluster is down.
func (n *node) refresh() {
	if !n.stale {
		return
	}
	if keys, err := n.world.trace.Snapshot(context.Background(), n.server); err == nil {
		n.stream.Reset(keys, n.wall(), "")
		n.stale = false
	}
}

func (n *node) observeRole() {
	role, synced, err := redisadmin.Role(context.Background(), n.server)
	if err != nil {
		n.logged = true // it is blocked, so retry later
		return
	}
	wasReplica := n.replica
	n.stale = n.stale || synced && !n.synced // a full resynchronization replaces its data
	n.refresh()
	if wasReplica && role != redisadmin.Replica && n.stale {
		n.logged = true // its keys cannot be read until its cluster is up, and it serves no client until then
		return
	}
	n.replica, n.synced = role == redisadmin.Replica, synced
	switch {
	case wasReplica && !n.replica:
		n.world.reportPromotion(n)
	case !wasReplica && n.replica && n.world.cfg.Topology == cluster.Sentinel:
		n.promotedAt = time.Time{}
		n.stream.Demoted(n.wall())
	}
}

func (w *World) reportPromotion(n *node) {
	n.deposing = false
	if w.cfg.Topology != cluster.RedisCluster {
		n.promotedAt = time.Now()
		n.stream.ReportAll(history.Promoted, n.wall())
		return
	}
	var keys []string
	for _, other := range w.nodes {
		keys = append(keys, other.stream.KeyNames()...)
	}
	if self, err := redisadmin.Myself(context.Background(), n.server); err == nil {
		n.stream.PromotedInCluster(self, keys, n.wall())
	}
}

// observeSentinel notices when a sentinel announces a promotion. One that is never announced does
// not count: no client is led to that node.
func (w *World) observeSentinel(s *node) {
	name, epoch, err := w.admin.Announced(context.Background(), s.name)
	if err != nil || epoch <= w.epoch {
		return
	}
	old, n := w.primary, w.nodes[w.net.server(name).index]
	at := cmp.Or(n.promotedAt, time.Now())
	w.primary, w.epoch, n.promotedAt = n, epoch, time.Time{}
	if old == n {
		return
	}
	w.missed = ""
	if w.cfg.OnPromoted != nil {
		w.effects = append(w.effects, func() { w.cfg.OnPromoted(old.name, n.name, at) })
	}
}

// nextExpiry returns when the next key expires. The trace reports that at once, as the built-in
// model does, although a server may keep the key until it next looks at it.
func (w *World) nextExpiry() int64 {
	next := int64(never)
	for _, n := range w.traced {
		if at, ok := n.stream.NextExpiry(); ok && n.responds() {
			wait := max(float64(at.Sub(n.wall()))/(1+n.clock.drift), 0)
			next = min(next, align(w.net.now+int64(min(wait, float64(24*time.Hour)))))
		}
	}
	return next
}

func (w *World) reportExpired() {
	for _, n := range w.traced {
		if n.responds() {
			n.stream.ReportExpired(n.wall())
		}
	}
}

// Leftovers reports the keys that are left to [sim.Config.OnServer], and therefore returns none.
func (w *World) Leftovers() []history.Server {
	w.do(func() {
		for _, n := range w.traced {
			if n.process != nil {
				n.stream.ReportAll(history.Left, n.wall())
			}
		}
	})
	return nil
}

// Subscribed reports whether a client has subscribed to a channel of a node.
func (w *World) Subscribed() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.trace.subscribed
}
