package simservers

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/world/redis/keyspace"
	"github.com/holdfast-io/holdfast/internal/world/redis/resp"
	"github.com/holdfast-io/holdfast/internal/world/sim"
	"github.com/holdfast-io/holdfast/internal/world/virtual"
)

// backend implements [sim.Backend].
type backend struct{ w *World }

func (b backend) Addresses() (names, addrs []string) {
	for _, n := range b.w.nodes {
		names, addrs = append(names, n.name), append(addrs, n.addr())
	}
	return names, addrs
}

// readable is an ensemble whose requests can be read. It brings the code for that, which a program that runs only
// Redis need not link.
type readable interface{ NewProtocol() sim.Protocol }

// Accept does not wake the server: clients may dial at the same instant, in any order.
func (b backend) Accept(server string, client *sim.Peer) sim.Handler {
	b.w.mu.Lock()
	defer b.w.mu.Unlock()
	n, err := b.w.node(server)
	if err != nil || !n.listens(n.port) {
		return nil
	}
	if e, ok := b.w.cfg.Ensemble.(readable); ok {
		client.Follow(e.NewProtocol())
	}
	return &session{node: n, peer: client, process: n.process}
}

// session is a client's connection to a server. It implements [sim.Handler] and [receiver].
type session struct {
	node    *node
	peer    *sim.Peer
	process *virtual.Server // the one that accepted it
	socket  *socket         // nil until its first request
	addr    string
	db      int
	closed  bool
	// strike applies to the next reply, which a blocking command sends later.
	strike *cluster.Strike
}

// execution is the request that a server is handling in its current turn.
type execution struct {
	sim.Request
	session  *session
	summary  string // of the reply, if there is one yet
	failed   bool   // the reply is an error
	executed bool   // MONITOR has shown it
	// refusal, if not empty, replaces the reply.
	refusal string
}

// whenResponsive calls f now, or after a stall, unless the server has died.
func (s *session) whenResponsive(f func()) {
	s.node.world.do(func() {
		switch n := s.node; {
		case s.closed || n.process == nil || s.process != n.process:
		case n.stalled || len(n.backlog) > 0:
			n.backlog = append(n.backlog, f)
		default:
			f()
		}
	})
}

// Serve gives the server one request per turn, so that its reply and its trace are known.
func (s *session) Serve(r sim.Request) { s.whenResponsive(func() { s.execute(r) }) }

// The source ports of clients lie between those of nodes and sentinels.
const firstClientPort, clientPorts = 18000, 8000

func (s *session) execute(r sim.Request) {
	n := s.node
	if s.closed {
		return
	}
	if s.socket == nil {
		port := firstClientPort + n.accepts%clientPorts
		s.socket, s.addr = n.connect(s, port), cluster.SimAddress(int(port))
		n.senders[s.addr] = s.peer.Client()
	}
	if r.Strike != nil {
		s.strike = r.Strike
	}
	if r.Name == "WAITAOF" {
		n.world.syncEveryWrite()
	}
	x := &execution{Request: r, session: s}
	n.current = x
	defer func() { n.current = nil }()
	if keys := n.world.keys; keys != nil {
		keys.noteRequest(s.peer.Client(), r.Raw)
	}
	if n.stream == nil {
		n.write(s.socket, []byte(r.Raw))
		return
	}
	n.stream.ReportExpired(n.wall())
	n.write(s.socket, n.errorReply.filter(x))
	n.world.trace.asked[n.name] = true
	switch {
	case r.Name == "CLUSTER":
		n.world.trace.readSlots = true
	case r.Name == "SELECT" && !x.failed:
		s.db, _ = strconv.Atoi(r.Args[len(r.Args)-1])
	case strings.HasSuffix(r.Name, "SUBSCRIBE"):
		n.world.trace.subscribed = true
	}
}

// traceRefusal reports a request that the server has rejected, which MONITOR omits.
func (x *execution) traceRefusal() {
	if s := x.session; x.failed && !x.executed && x.Name != "" && !isRedirect(x.summary) {
		s.node.stream.Refused(keyspace.Command{Name: x.Name, Args: x.Args, DB: s.db, Shown: s.node.wall()}, s.peer.Client(), x.summary)
	}
}

// isRedirect reports whether an error means that the node is not responsible for the keys.
func isRedirect(reply string) bool {
	word, _, _ := strings.Cut(reply, " ")
	return slices.Contains([]string{"MOVED", "ASK", "TRYAGAIN"}, word)
}

func (s *session) receive(data []byte) {
	n := s.node
	data = n.errorReply.rewrite(data)
	if x := n.current; x != nil && x.session == s && x.summary == "" {
		if x.refusal != "" {
			data = []byte("-" + x.refusal + "\r\n")
		}
		x.summary, x.failed = resp.Summary(data), bytes.HasPrefix(data, []byte("-"))
	}
	strike := s.strike
	s.strike = nil
	n.sends = append(n.sends, func() { s.peer.Send(data, strike) })
}

func (s *session) end() {
	s.closed = true
	s.node.sends = append(s.node.sends, s.peer.Close)
}

func (s *session) Closed() {
	s.whenResponsive(func() {
		if s.socket != nil && !s.closed {
			s.node.post(record{kind: recordEnd, id: s.socket.id})
			s.node.run()
		}
		s.closed = true
	})
}
