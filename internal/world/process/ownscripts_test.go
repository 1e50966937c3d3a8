//go:build realtime

package process

import (
	"cmp"
	"context"
	"errors"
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
	existing       Existing
	refused        atomic.Pointer[error]
}

func startGuarded(t *testing.T, server string) *guardedRedis {
	t.Helper()
	const port = "16379"
	host := programtest.Host()
	existing := Existing{Addr: net.JoinHostPort(host, port)}
	g := &guardedRedis{direct: existing.directClient(), existing: existing}
	args := []string{"--bind", host, "--port", port, "--save", "", "--protected-mode", "no"}
	started := programtest.Start(t, programs.Command{Path: server, Args: args, WorkDir: t.TempDir()}, existing.Addr)
	programtest.Ready(t, func(ctx context.Context, _ programs.Dial) error {
		return g.direct.Set(ctx, "billing", "live", 0).Err()
	}, started)
	t.Cleanup(func() { _ = g.direct.Close() })
	g.connect(t, existing)
	return g
}

// connect replaces the client by one behind a new guard. It knows only the guard's address.
func (g *guardedRedis) connect(t *testing.T, to Existing) {
	t.Helper()
	relay, err := guardKeys(to, "own:", func(err error) { g.refused.Store(&err) }).Start("guard", "127.0.0.1", nil)
	must(t, err)
	client := Existing{Addr: relay.Addr()}.directClient()
	t.Cleanup(func() { _, _ = client.Close(), relay.Close() })
	g.client = client
}

// outcome returns the refused write, the type of another refusal, or else the reply.
func (g *guardedRedis) outcome(cmd *redis.Cmd) string {
	refusal := g.refused.Swap(nil)
	if refusal == nil {
		return fmt.Sprint(cmp.Or[any](cmd.Err(), cmd.Val()))
	}
	if write, ok := errors.AsType[*ForeignWrite](*refusal); ok {
		return strings.TrimPrefix(write.Command, "a script with ") + " " + write.Key
	}
	return fmt.Sprintf("%T", *refusal)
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

func TestTheGuardLogsInAndReportsDenials(t *testing.T) {
	const denied = "*process.Denial"
	needs.EachRedis(t, func(t *testing.T, server string) {
		g, ctx := startGuarded(t, server), t.Context()
		do := func(request ...any) string { return g.outcome(g.client.Do(ctx, request...)) }
		expect := func(want string, request ...any) {
			t.Helper()
			if got := do(request...); !strings.Contains(got, want) {
				t.Errorf("%q: got %q, want %q", request, got, want)
			}
		}
		user := g.existing
		user.Password = "sesame"
		g.connect(t, user)
		expect("PONG", "PING") // the server has no password yet
		must(t, g.direct.Do(ctx, "ACL", "SETUSER", "app", "on", ">sesame", "~own:*", "resetchannels",
			"+@all", "-incr", "-client").Err())
		must(t, g.direct.ConfigSet(ctx, "requirepass", "other").Err())
		for _, wrong := range []Existing{g.existing, user} {
			g.connect(t, wrong)
			expect(denied, "PING")
		}
		user.Username, user.DB = "app", 3
		g.connect(t, user)
		expect("OK", "SET", "own:a", "NOPERM ")
		if keyspace := g.direct.Info(ctx, "keyspace").Val(); !strings.Contains(keyspace, "db3:keys=1,") {
			t.Errorf("the key is not in database 3: %s", keyspace)
		}
		if !strings.Contains(g.direct.Info(ctx, "server").Val(), "redis_version:6.") { // it does not name the subcommand
			expect("OK", "CLIENT", "SETNAME", "c1")
		}
		expect(denied, "CLIENT", "TRACKING", "ON")
		expect(denied, "INCR", "own:b")
		expect(denied, "GET", "billing")
		expect(denied, "PUBLISH", "own:a", 1)
		for script, want := range map[string]string{
			"redis.call('publish', KEYS[1], 1)":                                    denied,
			"redis.call('get', 'billing')":                                         denied,
			"redis.pcall('incr', KEYS[1])":                                         denied,
			"pcall(redis.call, 'incr', KEYS[1])":                                   denied,
			"xpcall(function() redis.call('incr', KEYS[1]) end, function() end)":   denied,
			"return redis.pcall('get', KEYS[1])":                                   "NOPERM ",
			"return select(2, xpcall(error, function() return 'was handled' end))": "was handled",
			"redis.call('lpush', KEYS[1], 1)":                                      "WRONGTYPE",
		} {
			expect(want, "EVAL", script, 1, "own:a")
		}
	})
}
