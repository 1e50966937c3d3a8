package process

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/world/process/proxies"
)

var _ cluster.Striker = (*World)(nil)

// errRequestsWait skips a strike. A proxy counts a command when it forwards it, and the checks count when it is
// executed. They would take a waiting request for the struck one, and not connect the real one with the strike.
var errRequestsWait = cluster.Impossible("the node is stalled or off the network, and requests may be waiting there")

// LoseReply implements [cluster.Linker].
func (w *World) LoseReply(ctx context.Context, client, node, command string, nth int) error {
	return w.Strike(ctx, cluster.Strike{Client: client, Node: node, Command: command, Nth: nth, Deed: cluster.LoseReply})
}

// Strike implements [cluster.Striker] in the client's proxies. They count commands as the simulator does.
func (w *World) Strike(ctx context.Context, s cluster.Strike) error {
	l := cluster.Link{From: s.Client, To: s.Node}
	if p := w.proxies[l]; p == nil || p.Protocol == proxies.Opaque || w.dirs[l] == nil {
		return fmt.Errorf("strike %s: the link is not from a client to a Redis server or the resource", l)
	}
	switch s.Deed {
	case cluster.LoseRequest, cluster.LoseReply:
	case cluster.DelayRequest, cluster.DelayReply:
		if s.By <= 0 {
			return fmt.Errorf("strike %s: the delay must be positive, got %v", l, s.By)
		}
	default:
		return fmt.Errorf("strike %s: unknown action %q", l, s.Deed)
	}
	s.Nth, s.Command = max(s.Nth, 1), strings.ToUpper(s.Command)
	arm := func() { w.dirs[l].Change(func(d *proxies.Direction) { d.Strikes = append(d.Strikes, s) }) }
	if s.Node == cluster.Resource {
		arm()
		return nil
	}
	return w.onNode(ctx, "strike", s.Node, func(n *node) error {
		if n.stalled || n.detached {
			return errRequestsWait
		}
		arm()
		// For the same reason, what the proxy has already forwarded must be executed before the strike is recorded.
		w.flushTrace(ctx, n)
		return nil
	})
}

// handshake returns the commands that a strike does not count, because the lock does not send them.
func (w *World) handshake() []string {
	if w.cfg.Existing != nil {
		return []string{"HELLO", "CLIENT", "AUTH", "SELECT"} // the address may have a password and a database
	}
	return []string{"HELLO", "CLIENT"}
}

// PendingStrikes describes the strikes that have not hit a command yet.
func (w *World) PendingStrikes() (pending []string) {
	for _, client := range w.clientNames {
		for _, target := range append(w.servers(), cluster.Resource) {
			d := w.dirs[cluster.Link{From: client, To: target}]
			if d == nil {
				continue
			}
			for _, s := range d.Pending() {
				pending = append(pending, fmt.Sprintf("%s of a %s from %s to %s, %d more to come",
					s.Deed, cmp.Or(s.Command, "command"), s.Client, s.Node, s.Nth))
			}
		}
	}
	return pending
}
