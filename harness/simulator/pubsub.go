package simulator

import (
	"context"
	"errors"
	"slices"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/harness/blame"
	"github.com/holdfast-io/holdfast/harness/play"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/impl"
)

// behindPubSub reports whether go-redis waits for a mutex while a PubSub reconnects.
func (s stall) behindPubSub() bool {
	return slices.ContainsFunc(s.blocked, blame.InLibrary) && slices.ContainsFunc(s.idle, reconnects)
}

// repeatWithBackgroundReconnects repeats a run that stalled behind a PubSub after these events.
// Other runs do not use [deferringDialer], because it shifts the times of go-redis's attempts.
func repeatWithBackgroundReconnects(ctx context.Context, c play.Config, stalled *play.Result, events []history.Event) *play.Result {
	build := c.Lock.New
	c.Lock.New = func(env impl.Env) (impl.Lock, error) {
		env.Nodes = slices.Clone(env.Nodes)
		for i, node := range env.Nodes {
			env.Nodes[i].Options = func() *redis.Options {
				o := node.Options()
				o.Dialer = deferringDialer(o.Dialer)
				return o
			}
		}
		return build(env)
	}
	r := runWithStore(ctx, c, new(watchdog))
	if ctx.Err() == nil && mayBeBlocked(r, events) {
		return stalled
	}
	return r
}

// mayBeBlocked reports whether a repeated run may have suffered from the abandoned one, whose
// goroutines keep what they hold in the lock's package-level variables.
func mayBeBlocked(r *play.Result, abandoned []history.Event) bool {
	if errors.Is(r.Err, errDeadlock) {
		return true
	}
	if r.History == nil {
		return false
	}
	return slices.ContainsFunc(abandoned, isGrant) && !slices.ContainsFunc(r.History.Events, isGrant)
}

func isGrant(e history.Event) bool {
	return e.Op != nil && e.Op.F == history.Acquire && e.Op.Type == history.OK
}
