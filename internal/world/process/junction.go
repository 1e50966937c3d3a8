package process

import (
	"context"
	"fmt"
	"net"
	"sync"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/world/process/proxies"
	"github.com/holdfast-io/holdfast/internal/world/relay"
)

// junction is the address that a server announces for one of its ports. Servers pass such addresses to
// each other, so they all dial the same one. The junction identifies the caller and routes the
// connection through the proxy of that pair, so that each pair can still be cut separately.
//
//	n1 --dials--> junction of n2 --> proxy n1->n2 --> n2
//	s1 --dials--> junction of n2 --> proxy s1->n2 --> n2
type junction struct {
	*proxies.Relay
	w        *World
	endpoint string // n2, or n2:bus

	mu sync.Mutex
	// naming has a relay for each client whose adapter has called; see [junction.namingRelay].
	naming map[string]*relay.Relay
}

// Close closes the junction and its connections.
func (j *junction) Close() error {
	err := j.Relay.Close() // waits for all calls of route
	for _, r := range j.naming {
		r.Close()
	}
	return err
}

// buildJunctions starts a junction for every port of every server, in topologies where servers dial each
// other.
func (w *World) buildJunctions() error {
	if !w.layout.meshed {
		return nil
	}
	for _, name := range w.servers() {
		for i, port := range w.nodes[name].serverKind.ports() {
			j := &junction{w: w, endpoint: name, naming: map[string]*relay.Relay{}}
			if i > 0 {
				j.endpoint = endpointOf(name, port)
			}
			var err error
			if j.Relay, err = proxies.StartRelay("junction of "+j.endpoint, w.place.Gateway(), w.lost, j.route); err != nil {
				return err
			}
			w.junctions[j.endpoint] = j
		}
	}
	return nil
}

// route returns the address of the proxy for a connection's caller. That proxy refuses connections while
// its link is cut with resets.
func (j *junction) route(c net.Conn) (addr string, hello []byte, err error) {
	caller := ""
	if j.isElection() {
		if hello, caller, err = j.electionHello(c); err != nil {
			return "", nil, err
		}
	} else {
		caller = j.w.caller(c)
	}
	fromAdapter := caller == "" && !j.isElection()
	if fromAdapter {
		caller = callerInGroups(c, j.w.clientPids())
	}
	p := j.w.proxies[cluster.Link{From: caller, To: j.endpoint}]
	if p == nil {
		j.w.cfg.Log.Warn("a connection from an unknown source", "to", j.endpoint, "from", c.RemoteAddr().String(), "caller", caller)
		return "", nil, fmt.Errorf("an unknown source connected to %s", j.endpoint)
	}
	if fromAdapter && p.Protocol == proxies.Redis {
		addr, err = j.namingRelay(caller, p.Addr)
		return addr, nil, err
	}
	return p.Addr, hello, nil
}

// namingRelay returns the address of a relay to a client's proxy that gives each connection the
// client's name. The trace needs it, and the library behind an adapter sets none.
func (j *junction) namingRelay(client, proxy string) (string, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.naming[client] == nil {
		r, err := relay.Listen(client, func(ctx context.Context) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "tcp", proxy)
		})
		if err != nil {
			j.w.lost(&cluster.Lost{What: fmt.Sprintf("the junction of %s cannot forward the connections of %s", j.endpoint, client), Err: err})
			return "", err
		}
		j.naming[client] = r
	}
	return j.naming[client].Addr(), nil
}

// caller names the server or the client at the other end of a connection.
func (w *World) caller(c net.Conn) string {
	if name := w.bySource(c.RemoteAddr()); name != "" {
		return name
	}
	if name := w.place.Caller(c); name != "" {
		return name
	}
	return callerAmong(c, w.clientPids())
}

// clientPids returns the process of each running client.
func (w *World) clientPids() map[string]int {
	w.clientMu.Lock()
	defer w.clientMu.Unlock()
	pids := make(map[string]int, len(w.clients))
	for name, client := range w.clients {
		if !client.Gone() {
			pids[name] = client.Pid
		}
	}
	return pids
}

// announced returns the host and port under which the other servers know a server's i-th port, counted from 0.
func (w *World) announced(server string, i int) (host, port string, err error) {
	endpoint := server
	if i > 0 {
		endpoint = endpointOf(server, w.nodes[server].serverKind.ports()[i])
	}
	j := w.junctions[endpoint]
	if j == nil {
		return "", "", fmt.Errorf("%s has no announced address in topology %s", endpoint, w.cfg.Topology)
	}
	return net.SplitHostPort(j.Addr())
}

// Announced maps the addresses that the nodes announce to clients to the nodes' names. It is empty in
// topologies where nodes do not refer to each other.
func (w *World) Announced() map[string]string {
	found := make(map[string]string)
	for _, name := range w.servers() {
		if host, port, err := w.announced(name, 0); err == nil {
			found[net.JoinHostPort(host, port)] = name
		}
	}
	return found
}
