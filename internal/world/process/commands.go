package process

import (
	"slices"

	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/world/process/proxies"
	"github.com/holdfast-io/holdfast/internal/world/redis/keyspace"
	"github.com/holdfast-io/holdfast/internal/world/redis/redistrace"
	"github.com/holdfast-io/holdfast/internal/world/sim"
)

// commandReporter returns the [proxies.Proxy.OnCommand] that calls [Config.OnCommand], or nil.
func (w *World) commandReporter() func(proxies.Command) {
	if w.cfg.OnCommand == nil {
		return nil
	}
	trace := &redistrace.Trace{LockNames: w.cfg.LockNames, LockKeys: w.cfg.LockKeys}
	return func(c proxies.Command) {
		for range traceEvents(c, trace.Traces) {
			w.cfg.OnCommand(history.Server{Client: c.Client, Node: c.Node, Cmd: c.Name, Reply: c.Reply})
		}
	}
}

// traceEvents returns how many events a command has in the simulator's trace, which is what a trigger counts: one for
// each of a lock's keys. A proxy sees only the arguments. If no key is a lock's but another argument names the lock,
// that is taken for a field of a hash, or for a key that a script does not declare.
func traceEvents(c proxies.Command, isOfLock func(string) bool) (n int) {
	keys := slices.Compact(slices.Sorted(slices.Values(sim.Keys(c.Name, c.Args))))
	for _, key := range keys {
		if isOfLock(key) {
			n++
		}
	}
	usesKeys := len(keys) > 0 || keyspace.IsScript(c.Name)
	if n == 0 && usesKeys && slices.ContainsFunc(c.Args[1:], isOfLock) {
		return 1
	}
	return n
}
