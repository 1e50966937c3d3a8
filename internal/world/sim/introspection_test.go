package sim

import (
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/core/cluster"
)

// Each connection has its own ID.
func TestConnectionsHaveNumbers(t *testing.T) {
	inTracedWorld(t, single(2), func(s testWorld) {
		a, b := s.redis("c1", "n1"), s.redis("c2", "n1")
		defer a.Close()
		defer b.Close()
		one, other := a.ClientID(s.ctx).Val(), b.ClientID(s.ctx).Val()
		if one == 0 || other == 0 || one == other || a.ClientID(s.ctx).Val() != one {
			t.Errorf("two connections have the numbers %d and %d", one, other)
		}
	})
}

// A node reports its replicas, which clients use to decide how many to wait for.
func TestNodesKnowTheirReplicas(t *testing.T) {
	inTracedWorld(t, Config{Topology: cluster.Replicated, Nodes: 3, Clients: 1}, func(s testWorld) {
		primary, replica := s.redis("c1", cluster.Primary), s.redis("c1", "n2")
		defer primary.Close()
		defer replica.Close()
		says := func(of *redis.Client, line string) {
			t.Helper()
			if info := of.Info(s.ctx, "replication").Val(); !strings.Contains(info, line+"\r\n") {
				t.Errorf("INFO has no %q, but %q", line, info)
			}
		}
		says(primary, "connected_slaves:2")
		says(replica, "role:slave")
		s.ok("kill", s.Kill(s.ctx, "n3"))
		says(primary, "connected_slaves:1")
		role, _ := primary.Do(s.ctx, "ROLE").Slice()
		if len(role) != 3 || role[0] != "master" || len(role[2].([]any)) != 1 {
			t.Errorf("the primary's role is %v", role)
		}
		if role, _ = replica.Do(s.ctx, "ROLE").Slice(); len(role) != 5 || role[0] != "slave" || role[3] != "connected" {
			t.Errorf("the replica's role is %v", role)
		}
	})
}

// The node does not invent a reply that it cannot know.
func TestNoAnswerIsInvented(t *testing.T) {
	s := nodeIn(t, "").newSession("c1")
	for _, args := range [][]string{
		{"CONFIG", "SET", noticeSetting, "KEn"}, {"CONFIG", "SET", noticeSetting, "KEo"},
		{"COMMAND", "INFO", "config|get"},
		{"XADD", "s", "ACKED", "*", "f", "v"}, {"XREAD", "STREAMS", "s", "+"}, {"XREADGROUP", "GROUP", "g", "c", "CLAIM", "1", "STREAMS", "s", ">"},
	} {
		if got := string(s.feed(string(encode(args))).reply); !strings.HasPrefix(got, "-ERR the simulator does not know ") {
			t.Errorf("%q: %q", args, got)
		}
	}
}
