package process

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/servers/redisadmin"
	"github.com/holdfast-io/holdfast/internal/system/wait"
)

var (
	_ cluster.Sharded  = (*World)(nil)
	_ cluster.Migrator = (*World)(nil)
)

// Shard is the node that serves the slot of the lock, and those that copy it.
// Where two claim the slot it is the one with the higher epoch, to whom the
// other will yield.
func (w *World) Shard(ctx context.Context) (primary string, replicas []string, err error) {
	if !w.clustered() {
		return "", nil, fmt.Errorf("the shard of the lock in topology %s: %w", w.cfg.Topology, cluster.ErrUnsupported)
	}
	return w.admin().Shard(ctx, redisadmin.LockSlot(w.cfg.LockKeys, w.cfg.LockNames))
}

// Depose makes a replica the primary of its shard while the old one runs. With
// [cluster.Force] the other primaries vote for it, with [cluster.Takeover] it
// asks nobody. Depose returns when the replica serves.
func (w *World) Depose(ctx context.Context, replica string, how cluster.Deposition) error {
	if !w.clustered() {
		return fmt.Errorf("demote the primary in topology %s: %w", w.cfg.Topology, cluster.ErrUnsupported)
	}
	return w.onNode(ctx, "demote the primary of", replica, func(n *node) error {
		if n.server == nil || n.stalled {
			return errDown
		}
		if err := redisadmin.Failover(ctx, n.direct, how); err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(ctx, waitBound)
		defer cancel()
		for {
			role, _, err := redisadmin.Role(ctx, n.direct)
			if err == nil && role == redisadmin.Master {
				return nil
			}
			if ctxErr := wait.For(ctx, 5*time.Millisecond); ctxErr != nil {
				return fmt.Errorf("it was not promoted: %w: %s", errors.Join(ctxErr, err), n.logTail())
			}
		}
	})
}

// OpenSlot begins to move the lock's slot: from now on its node sends to the
// other, by ASK, whoever wants a key that it does not have.
func (w *World) OpenSlot(ctx context.Context, from, to string) error {
	return w.migrate(ctx, from, to, redisadmin.Migration.Open)
}

// MoveKeys moves every key of the lock's slot that is there.
func (w *World) MoveKeys(ctx context.Context, from, to string) error {
	return w.migrate(ctx, from, to, redisadmin.Migration.Move)
}

// CloseSlot ends the move: the other node has the slot.
func (w *World) CloseSlot(ctx context.Context, from, to string) error {
	return w.migrate(ctx, from, to, redisadmin.Migration.Close)
}

func (w *World) migrate(ctx context.Context, from, to string, step func(redisadmin.Migration, context.Context) error) error {
	if !w.clustered() {
		return fmt.Errorf("move a slot in topology %s: %w", w.cfg.Topology, cluster.ErrUnsupported)
	}
	return step(redisadmin.Migration{Deployment: w.admin(), Slot: redisadmin.LockSlot(w.cfg.LockKeys, w.cfg.LockNames), From: from, To: to}, ctx)
}

// Shards are the nodes that serve slots now, in order.
func (w *World) Shards(ctx context.Context) ([]string, error) { return w.admin().Shards(ctx) }
