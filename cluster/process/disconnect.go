package process

import (
	"context"
	"errors"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/cluster/process/proxies"
)

var _ cluster.Disconnector = (*World)(nil)

// networked is a server that can be detached from its network.
type networked interface {
	Disconnect(ctx context.Context) error
	Connect(ctx context.Context) error
}

var errDisconnected = errors.New("the node is off the network")

// Disconnect takes a node off the network. It detaches the server if the place supports that, and
// otherwise drops all traffic on the node's links.
func (w *World) Disconnect(ctx context.Context, name string) error {
	return w.onNode(ctx, "disconnect", name, func(n *node) error {
		if n.server == nil {
			return errDown
		}
		if n.disconnected {
			return errDisconnected
		}
		if s, ok := n.server.(networked); ok {
			if err := s.Disconnect(ctx); err != nil {
				return err
			}
		} else {
			w.switchLinks(name, 1)
		}
		n.disconnected = true
		return nil
	})
}

// Reconnect undoes Disconnect, even if the node was restarted in between.
func (w *World) Reconnect(ctx context.Context, name string) error {
	return w.onNode(ctx, "reconnect", name, func(n *node) error {
		if !n.disconnected {
			return nil
		}
		if s, ok := n.server.(networked); ok {
			if err := s.Connect(ctx); err != nil {
				return err
			}
		} else {
			w.switchLinks(name, -1)
		}
		n.disconnected = false
		return nil
	})
}

// switchLinks adds by to the count of disconnected ends on each of a node's links.
func (w *World) switchLinks(name string, by int) {
	w.linkMu.Lock()
	defer w.linkMu.Unlock()
	for l, d := range w.dirs {
		if l.From == name || l.To == name {
			d.Change(func(d *proxies.Direction) { d.Off += by })
		}
	}
}

// disconnectAgain detaches a newly started server if its node is disconnected. The server stays on the
// network until it is ready, since readiness could not be probed otherwise. The caller holds n.mu.
func (n *node) disconnectAgain(ctx context.Context) error {
	s, ok := n.server.(networked)
	if !n.disconnected || !ok {
		return nil
	}
	return s.Disconnect(ctx)
}

// isUnreachable reports whether even direct connections cannot reach the node. The caller holds n.mu.
func (n *node) isUnreachable() bool {
	_, ok := n.server.(networked)
	return n.disconnected && ok
}
