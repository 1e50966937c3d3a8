package process

import (
	"context"
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/internal/servers/redisadmin"
	"github.com/holdfast-io/holdfast/internal/system/wait"
)

// watchRoles learns which nodes of a Redis Cluster are primaries, and goes on
// looking: they change places by themselves. It ends with the trace.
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

// roleEvery is how often a node is asked what it is.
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

// promoted reports what a new primary has of the keys that it serves now, and
// what it has not: a key that was lost with the old primary is lost whether or
// not anybody asks for it.
func (tr *tracer) promoted(ctx context.Context) {
	self, err := redisadmin.Myself(ctx, tr.node.direct)
	if err != nil {
		return // it will be looked at again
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

// deposed looks at a node anew once it copies its new primary: what it had is
// replaced by what the other has, and no command says so.
func (tr *tracer) deposed(ctx context.Context) {
	info, err := tr.node.direct.Info(ctx, "replication").Result()
	if err != nil || redisadmin.Field(info, "master_link_status") != "up" {
		return // not yet
	}
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.primary = false
	if tr.conn != nil {
		_ = tr.conn.Close() // the session begins anew, and looks
	}
}

// knownKeys are all lock keys that any node was seen with.
func (t *trace) knownKeys() (known []string) {
	for _, tr := range t.tracers {
		tr.mu.Lock()
		known = append(known, tr.stream.KeyNames()...)
		tr.mu.Unlock()
	}
	return known
}
