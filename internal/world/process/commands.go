package process

import (
	"slices"

	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/world/process/proxies"
	"github.com/holdfast-io/holdfast/internal/world/redis/keyspace"
	"github.com/holdfast-io/holdfast/internal/world/sim"
)

// commandReporter returns the [proxies.Proxy.OnCommand] that calls [Config.OnCommand], or nil.
func (w *World) commandReporter() func(proxies.Command) {
	if w.cfg.OnCommand == nil {
		return nil
	}
	return func(c proxies.Command) {
		for range traceEvents(c) {
			w.cfg.OnCommand(history.Server{Client: c.Client, Node: c.Node, Cmd: c.Name, Reply: c.Reply})
		}
	}
}

// traceEvents returns how many events a command has in the simulator's trace, which is what a trigger counts: one for
// each key. A proxy sees only the arguments, so a script that declares no key is taken to use one.
func traceEvents(c proxies.Command) int {
	keys := slices.Compact(slices.Sorted(slices.Values(sim.Keys(c.Name, c.Args))))
	if keyspace.IsScript(c.Name) {
		return max(1, len(keys))
	}
	return len(keys)
}
