//go:build realtime

package process

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/programtest"
	"github.com/holdfast-io/holdfast/internal/world/programs"
)

// guardedRedis is a real server with the key billing, behind a guard with the mark "own:".
type guardedRedis struct {
	direct, client *redis.Client
	refused        atomic.Pointer[ForeignWrite]
}

func startGuarded(t *testing.T, server string) *guardedRedis {
	t.Helper()
	const port = "16379"
	host := programtest.Host()
	existing := Existing{Addr: net.JoinHostPort(host, port)}
	g := &guardedRedis{direct: existing.directClient()}
	args := []string{"--bind", host, "--port", port, "--save", "", "--protected-mode", "no"}
	started := programtest.Start(t, programs.Command{Path: server, Args: args, WorkDir: t.TempDir()}, existing.Addr)
	programtest.Ready(t, func(ctx context.Context, _ programs.Dial) error {
		return g.direct.Set(ctx, "billing", "live", 0).Err()
	}, started)
	relay, err := guardKeys(existing, "own:", g.refused.Store).Start("guard", "127.0.0.1", nil)
	must(t, err)
	g.client = Existing{Addr: relay.Addr()}.directClient()
	t.Cleanup(func() { _, _, _ = g.client.Close(), g.direct.Close(), relay.Close() })
	return g
}

// outcome returns the refused write, or else the reply.
func (g *guardedRedis) outcome(cmd *redis.Cmd) string {
	if write := g.refused.Swap(nil); write != nil {
		return strings.TrimPrefix(write.Command, "a script with ") + " " + write.Key
	}
	return fmt.Sprint(cmp.Or[any](cmd.Err(), cmd.Val()))
}

func TestScriptsChangeOnlyTheirOwnKeys(t *testing.T) {
	needs.EachRedis(t, func(t *testing.T, server string) {
		g := startGuarded(t, server)
		for script, want := range map[string]string{
			"return redis.call('get', ARGV[1])":                      "live",
			"return redis.call('set', 'fence:' .. KEYS[1], 1) -- ok": "OK",
			"return redis.call('mset', KEYS[1], ARGV[1])":            "OK",
			"return redis.call('publish', 'released', 0)":            "0",
			"return redis.sha1hex('')":                               "da39a3ee",
			"return redis.pcall('lpush', 'fence:own:b') and 7":       "7",
			"return pcall(redis.call, 'get') or 'caught'":            "caught",
			"\nreturn nil + 1":                                       "user_script:2:",

			"redis.call('del', ARGV[1])":                       "DEL billing",
			"redis.pcall('del', KEYS[1], ARGV[1])":             "DEL billing",
			"local r = redis; pcall(r.call, 'del', ARGV[1])":   "DEL billing",
			"server.call('mset', KEYS[1], 1, ARGV[1], 2)":      "MSET billing",
			"redis.call('rename', KEYS[1], ARGV[1])":           "RENAME billing",
			"redis.call('lmpop', 2, KEYS[1], ARGV[1], 'LEFT')": "LMPOP billing",
			"redis.call('set', 7, KEYS[1])":                    "SET 7",
			"redis.call('sort', KEYS[1], 'STORE', ARGV[1])":    "SORT ",
			"redis.call('select', 1)":                          "SELECT 1",
			"redis.call('flushall')":                           "FLUSHALL ",
		} {
			keys, loaded := []string{"own:a"}, redis.NewScript(script+" ")
			must(t, loaded.Load(t.Context(), g.client).Err())
			got := g.outcome(g.client.Eval(t.Context(), script, keys, "billing"))
			byHash := g.outcome(loaded.EvalSha(t.Context(), g.client, keys, "billing"))
			if !strings.Contains(got, want) || !strings.Contains(byHash, want) {
				t.Errorf("%s: got %q, and %q by its hash, want %q", script, got, byHash, want)
			}
		}
		cached := redis.NewScript("redis.call('del', 'billing')")
		must(t, cached.Load(t.Context(), g.direct).Err())
		got := g.outcome(cached.EvalSha(t.Context(), g.client, []string{"own:a"}))
		if exists := cached.Exists(t.Context(), g.client).Val(); exists[0] || !strings.HasPrefix(got, "NOSCRIPT") {
			t.Errorf("another program's script exists: %v, and gives %q", exists, got)
		}
		if value := g.direct.Get(t.Context(), "billing").Val(); value != "live" {
			t.Errorf("billing has become %q", value)
		}
	})
}
