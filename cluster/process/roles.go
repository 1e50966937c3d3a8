package process

import (
	"context"
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/internal/servers/redisadmin"
	"github.com/holdfast-io/holdfast/internal/system/wait"
)

// watchRoles finds the primaries of a Redis Cluster and keeps polling, because the nodes change roles on
// their own. The polling ends with the trace.
func (t *trace) watchRoles(ctx context.Context) error {
	for _, name := range t.w.nodeNames {
		role, _, err := redisadmin.Role(ctx, t.w.nodes[name].direct)
		if err != nil {
			return fmt.Errorf("node %s: %w", name, err)
		}
		t.tracers[name].setPrimary(role == redisadmin.Master)
	}
	for _, tr := range t.tracers {
		t.wg.Go(tr.watchRole)
	}
	return nil
}

// roleEvery is the interval at which a node's role is polled.
const roleEvery = 50 * time.Millisecond

func (tr *tracer) watchRole() {
	ctx := tr.trace.ctx
	for wait.For(ctx, roleEvery) == nil {
		if !tr.trace.w.answering(tr.node.name) {
			continue
		}
		role, _, err := redisadmin.Role(ctx, tr.node.direct)
		if err != nil {
			continue // it was killed or stopped just now
		}
		switch now, before := role == redisadmin.Master, tr.isPrimary(); {
		case now && !before:
			tr.promoted(ctx)
		case !now && before:
			tr.deposed(ctx)
		}
	}
}

func (tr *tracer) isPrimary() bool {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	return tr.primary
}

func (tr *tracer) setPrimary(is bool) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.primary = is
}

// promoted reports which known keys in its slots a new primary has, and which it lacks. A key lost with
// the old primary counts as lost even if no client asks for it.
func (tr *tracer) promoted(ctx context.Context) {
	self, err := redisadmin.Myself(ctx, tr.node.direct)
	if err != nil {
		return // the next poll retries
	}
	// Without this the last replicated commands could come after the report.
	if err := tr.sync(ctx); err != nil {
		tr.trace.w.cfg.Log.Warn("the trace lags behind a promotion", "node", tr.node.name, "err", err)
	}
	known := tr.trace.knownKeys()
	tr.mu.Lock()
	defer tr.unlock()
	tr.primary = true
	tr.stream.PromotedInCluster(self, known, tr.node.clock.shows())
}

// deposed takes a new snapshot of a node once it replicates its new primary. A full sync replaces its
// data without any command in the trace.
func (tr *tracer) deposed(ctx context.Context) {
	info, err := tr.node.direct.Info(ctx, "replication").Result()
	if err != nil || redisadmin.Field(info, "master_link_status") != "up" {
		return // not yet
	}
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.primary = false
	if tr.conn != nil {
		_ = tr.conn.Close() // the next session takes a snapshot
	}
}

// knownKeys returns all lock keys seen on any node.
func (t *trace) knownKeys() (known []string) {
	for _, tr := range t.tracers {
		tr.mu.Lock()
		known = append(known, tr.stream.KeyNames()...)
		tr.mu.Unlock()
	}
	return known
}
