package redisclient

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"
)

// reorderAfter is the age at which a cluster client of go-redis first rebuilds its list of nodes from a map.
const reorderAfter = time.Minute

// slotMapRouter is a hook of each node's client that chooses the node to ask for the slot map. go-redis draws that node
// from a list whose order differs between runs after [reorderAfter], so that one seed would give several histories.
type slotMapRouter struct {
	created time.Time

	mu    sync.Mutex
	nodes map[string]*redis.Client
	asked int
}

// isRouted marks the context of a request whose node has been chosen.
type isRouted struct{}

func newSlotMapRouter() *slotMapRouter {
	return &slotMapRouter{created: time.Now(), nodes: map[string]*redis.Client{}}
}

func (r *slotMapRouter) add(node *redis.Client) {
	node.AddHook(r)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.nodes[node.Options().Addr] = node
}

// inTurn returns the nodes in the order of their addresses, starting one further each time.
func (r *slotMapRouter) inTurn() (nodes []*redis.Client) {
	r.mu.Lock()
	defer r.mu.Unlock()
	addrs := slices.Sorted(maps.Keys(r.nodes))
	for i := range addrs {
		nodes = append(nodes, r.nodes[addrs[(r.asked+i)%len(addrs)]])
	}
	r.asked++
	return nodes
}

// ProcessHook implements [redis.Hook].
func (r *slotMapRouter) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) (err error) {
		_, asksForSlots := cmd.(*redis.ClusterSlotsCmd)
		if !asksForSlots || ctx.Value(isRouted{}) != nil || time.Since(r.created) < reorderAfter {
			return next(ctx, cmd)
		}
		for _, node := range r.inTurn() {
			// go-redis closes the client of a node that has left the map.
			if err = node.Process(context.WithValue(ctx, isRouted{}, true), cmd); !errors.Is(err, redis.ErrClosed) {
				break
			}
		}
		return err
	}
}

// DialHook implements [redis.Hook].
func (*slotMapRouter) DialHook(next redis.DialHook) redis.DialHook { return next }

// ProcessPipelineHook implements [redis.Hook].
func (*slotMapRouter) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}
