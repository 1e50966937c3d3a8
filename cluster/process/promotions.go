package process

import (
	"context"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/cluster/process/keyspace"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/internal/servers/redisadmin"
	"github.com/holdfast-io/holdfast/internal/system/wait"
)

// setRole records a node's new role. A replica that becomes a primary has exactly the keys that it
// reports now; a primary that becomes a replica replaces its data with another node's. The caller holds
// tr.mu.
//
// A sentinel closes the connections of a node that it reconfigures, including the trace's, so the trace
// usually sees the new role when it reconnects a few milliseconds later. No client knows the new primary
// by then: the sentinels announce it once the node has confirmed its role, up to a second later.
func (tr *tracer) setRole(role string, shown time.Time) {
	was := tr.role
	tr.role = role
	switch {
	case was == redisadmin.Replica && role == redisadmin.Master:
		at := tr.trace.stamp(tr, history.Server{}, shown).at
		tr.out = append(tr.out, event{promoted: true, at: at})
		tr.stream.ReportAll(history.Promoted, shown)
	case was == redisadmin.Master && role == redisadmin.Replica:
		tr.stream.Demoted(shown)
	}
}

// handleReplicaOf updates the node's role if c is a REPLICAOF.
func (tr *tracer) handleReplicaOf(c keyspace.Command) {
	const args = 3
	if (c.Name != "REPLICAOF" && c.Name != "SLAVEOF") || len(c.Args) != args || !tr.trace.w.layout.elects {
		return
	}
	role := redisadmin.Replica
	if strings.EqualFold(c.Args[1], "NO") && strings.EqualFold(c.Args[2], "ONE") {
		role = redisadmin.Master
	}
	tr.setRole(role, c.Shown)
}

// roleNow returns the role that the trace last saw.
func (tr *tracer) roleNow() string {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	return tr.role
}

// confirmEvery is the interval at which confirm polls the sentinels.
const confirmEvery = 10 * time.Millisecond

// confirm waits until a sentinel reports a node as the primary, and then calls [Config.OnPromoted] with
// the time of its promotion. A promotion that the sentinels abandon without announcing it does not
// count, because no client is ever directed to that node.
func (w *World) confirm(name string, at int64) {
	for {
		if err := wait.For(w.trace.ctx, confirmEvery); err != nil || w.trace.tracers[name].roleNow() != redisadmin.Master {
			return
		}
		for _, s := range w.witnessNames {
			ctx, cancel := context.WithTimeout(w.trace.ctx, waitBound)
			found, err := w.askSentinelIfUp(ctx, s)
			cancel()
			if err != nil || found != name {
				continue
			}
			w.linkMu.Lock()
			old := w.primary
			w.primary = name
			w.linkMu.Unlock()
			if old != name {
				w.tilted.set("") // the failover happened after all
				w.cfg.OnPromoted(old, name, at, Monotonic())
			}
			return
		}
	}
}

// askSentinelIfUp asks a sentinel for the primary, unless it is down or stalled.
func (w *World) askSentinelIfUp(ctx context.Context, name string) (string, error) {
	if !w.answeringNow(name) {
		return "", errDown
	}
	return w.admin().Primary(ctx, name)
}
