package sim

import (
	"context"

	"github.com/holdfast-io/holdfast/history"
)

// Evict implements [cluster.Evicter]. The key is removed from every database that has it.
func (w *World) Evict(_ context.Context, name, key string) (found bool, err error) {
	n, err := w.node(name)
	if err != nil {
		return false, err
	}
	n.mu.Lock()
	var lost []event
	n.each(func() {
		if !n.db.Exists(key) {
			return
		}
		found = true
		if w.traced(key) {
			ev := n.describe("", key)
			ev.Cmd = history.Lostkeys
			lost = append(lost, gone(event{Server: ev}))
		}
		n.drop(key)
		n.invalidate(key)
	})
	n.wake()
	n.propagate()
	n.arm()
	output := n.collect()
	n.mu.Unlock()
	n.deliver(lost, output)
	return found, nil
}
