package process

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/world/process/proxies"
)

// loneNode answers in the place of a node whose introduction was lost. It needs no connection.
type loneNode struct{ onMeet func() }

func (loneNode) DialHook(next redis.DialHook) redis.DialHook { return next }

func (loneNode) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (n loneNode) ProcessHook(redis.ProcessHook) redis.ProcessHook {
	return func(_ context.Context, cmd redis.Cmder) error {
		switch cmd.Args()[1] {
		case "MYID":
			cmd.(*redis.Cmd).SetVal("id")
		case "MEET":
			n.onMeet()
		default:
			return errors.New("ERR Unknown node")
		}
		return nil
	}
}

// Redis drops a handshake that takes longer than the node timeout, as it can on a busy machine.
func TestALostIntroductionIsRepeated(t *testing.T) {
	refuse := func(net.Conn) (string, []byte, error) { return "", nil, errors.New("nobody is to call") }
	relay, err := proxies.StartRelay("junction", "127.0.0.1", func(*cluster.Lost) {}, refuse)
	must(t, err)
	defer func() { must(t, relay.Close()) }()
	for name, await := range map[string]func(context.Context, *World) error{
		"a replica": func(ctx context.Context, w *World) error { return w.nodes["n2"].replicate(ctx, w.nodes["n1"]) },
		"a cluster": func(ctx context.Context, w *World) error { return w.awaitCluster(ctx) },
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), startBound)
			defer cancel()
			w := &World{
				cfg: Config{Topology: cluster.RedisCluster}, nodeNames: []string{"n1", "n2"},
				nodes: map[string]*node{}, junctions: map[string]*junction{},
			}
			for _, server := range w.nodeNames {
				direct := redis.NewClient(&redis.Options{Addr: relay.Addr()})
				defer direct.Close()
				direct.AddHook(loneNode{onMeet: cancel})
				n := &node{w: w, name: server, serverKind: clusterServer{}, dir: t.TempDir(), direct: direct}
				j := &junction{Relay: relay}
				w.nodes[server], w.junctions[server] = n, j
				w.junctions[endpointOf(server, n.serverKind.ports()[1])] = j
			}
			if err := await(ctx, w); !errors.Is(err, context.Canceled) {
				t.Errorf("%s waited without another CLUSTER MEET: %v", name, err)
			}
		})
	}
}
