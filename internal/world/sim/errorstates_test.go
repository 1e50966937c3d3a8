//go:build integration

package sim

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// errorCase brings a real server into a state in which it refuses commands.
type errorCase struct {
	word    string
	options []string // of the server
	begin   func(t *testing.T, r *realRedis, c *rawConn)
	sample  []string // a request that is refused
	skip    []string // commands that would end the state, or give another error
}

func configured(setting, value string) func(*testing.T, *realRedis, *rawConn) {
	return func(t *testing.T, _ *realRedis, c *rawConn) {
		if got := c.query(t, "CONFIG", "SET", setting, value); got != "OK" {
			t.Fatalf("%s: %v", setting, got)
		}
	}
}

// follow makes a server the replica of another. With its clock frozen, it never completes the sync.
func follow(serveStale string) func(*testing.T, *realRedis, *rawConn) {
	return func(t *testing.T, r *realRedis, c *rawConn) {
		configured("replica-serve-stale-data", serveStale)(t, r, c)
		host, port, _ := net.SplitHostPort(startRedis(t, epoch).addr)
		c.query(t, "REPLICAOF", host, port)
	}
}

func until(t *testing.T, what string, done func() bool) {
	t.Helper()
	for began := time.Now(); !done(); time.Sleep(5 * time.Millisecond) {
		if time.Since(began) > 20*time.Second {
			t.Fatalf("%s: not after 20 s", what)
		}
	}
}

// unsaved makes a snapshot fail by putting a directory at its path.
func unsaved(t *testing.T, _ *realRedis, c *rawConn) {
	dir := c.query(t, "CONFIG", "GET", "dir").([]any)[1].(string)
	if err := os.Mkdir(filepath.Join(dir, "dump.rdb"), 0o700); err != nil {
		t.Fatal(err)
	}
	configured("save", "3600 1000")(t, nil, c)
	c.query(t, "BGSAVE")
	until(t, "a failed snapshot", func() bool {
		return strings.Contains(c.query(t, "INFO", "persistence").(string), "rdb_last_bgsave_status:err")
	})
}

// spin lets a script run for ever.
func spin(t *testing.T, r *realRedis, c *rawConn) {
	configured("busy-reply-threshold", "1")(t, r, c)
	if _, err := r.dial(t).Write(encode([]string{"EVAL", "while true do end", "0"})); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.query(t, "SCRIPT", "KILL") })
}

// reload makes the server reload its data, which takes six seconds. It polls for requests after each
// kilobyte, and so after each key.
func reload(t *testing.T, r *realRedis, c *rawConn) {
	c.query(t, "DEBUG", "POPULATE", "3000", "key", "1024")
	configured("rdbcompression", "no")(t, r, c)
	configured("key-load-delay", "2000")(t, r, c)
	configured("loading-process-events-interval-bytes", "1024")(t, r, c)
	if _, err := r.dial(t).Write(encode([]string{"DEBUG", "RELOAD"})); err != nil {
		t.Fatal(err)
	}
}

var set = []string{"SET", "k", "v"}

var errorCases = []errorCase{
	{"OOM", nil, configured("maxmemory", "1"), set, nil},
	{"NOREPLICAS", nil, configured("min-replicas-to-write", "1"), set, nil},
	{"NOAUTH", nil, configured("requirepass", "secret"), set, nil},
	{"READONLY", nil, follow("yes"), set, nil},
	{"MASTERDOWN", nil, follow("no"), []string{"GET", "k"}, nil},
	{"MISCONF", nil, unsaved, set, nil},
	{"BUSY", nil, spin, set, []string{"SCRIPT|KILL", "FUNCTION|KILL", "FUNCTION|STATS"}},
	{"LOADING", []string{"--enable-debug-command", "yes"}, reload, set, nil},
	{"CLUSTERDOWN", []string{"--cluster-enabled", "yes"}, func(*testing.T, *realRedis, *rawConn) {}, set,
		[]string{"ZDIFFSTORE", "ZINTERSTORE", "ZUNIONSTORE"}}, // their keys are not found if the key count is not a number
}

// skippedCommands are commands that end a server or its state, take a connection over, or take
// long.
var skippedCommands = []string{
	"SHUTDOWN", "MONITOR", "SYNC", "PSYNC", "DEBUG", "REPLICAOF", "SLAVEOF", "FAILOVER", "SAVE", "BGSAVE", "MIGRATE", "MODULE|", "CONFIG|REWRITE",
	"PFSELFTEST", "CLIENT|PAUSE", "CLIENT|KILL", "CLIENT|REPLY", "CLUSTER|RESET", "CLUSTER|FAILOVER", "ACL|",
}

// TestEveryCommandInEveryErrorState: a node refuses what a real server in the same state
// refuses, command by command, and runs the rest.
func TestEveryCommandInEveryErrorState(t *testing.T) {
	for _, tc := range errorCases {
		t.Run(tc.word, func(t *testing.T) {
			real := startRedis(t, epoch, tc.options...)
			n, refused := tc.compare(t, real, everyCommand(append(tc.skip, valkeyCommand)))
			if refused < 50 {
				t.Errorf("only %d commands were refused: the state was another", refused)
			}
			for _, dialogue := range dialogues {
				c, s := real.dial(t), n.newSession("c1")
				for _, args := range dialogue {
					want, err := c.ask(encode(args))
					if err != nil {
						t.Fatal(err)
					}
					if got := s.feed(string(encode(args))).reply; string(got) != string(want) {
						t.Errorf("%q in %q:\n  Redis %q\n  sim   %q", args, dialogue, want, got)
					}
				}
			}
		})
	}
}

// compare puts a server and a node into the state, and requires that they refuse the same requests.
func (tc errorCase) compare(t *testing.T, real *realRedis, requests [][]string) (n *node, refused int) {
	tc.begin(t, real, real.dial(t))
	var text string
	until(t, "the error state", func() bool {
		text = fmt.Sprint(real.dial(t).query(t, tc.sample...))
		return strings.HasPrefix(text, tc.word+" ")
	})
	n = nodeIn(t, text)
	for _, args := range requests {
		want := strings.HasPrefix(fmt.Sprint(real.dial(t).query(t, args...)), text)
		got := strings.HasPrefix(string(n.newSession("c1").feed(string(encode(args))).reply), "-"+text)
		if got != want {
			t.Errorf("%q: refused %v, by Redis %v", args, got, want)
		}
		if want {
			refused++
		}
	}
	return n, refused
}

// everyCommand returns a request with the right arity for each command.
func everyCommand(skip []string) (all [][]string) {
	add := func(name string, c commandSpec) {
		for _, x := range append(skip, skippedCommands...) {
			if name == x || strings.HasSuffix(x, "|") && strings.HasPrefix(name, x) {
				return
			}
		}
		args := strings.Split(name, "|")
		for len(args) < max(c.arity, -c.arity) {
			args = append(args, "k")
		}
		all = append(all, args)
	}
	for name, c := range commandSpecs {
		if c.flags&container == 0 {
			add(name, c)
		}
	}
	for name, c := range subcommands {
		add(name, c)
	}
	return all
}

// dialogues are command sequences on one connection: transactions, and scripts that reach a rejected
// command.
var dialogues = [][][]string{
	{{"MULTI"}, {"GET", "k"}, {"EXEC"}},
	{{"MULTI"}, {"DEL", "k"}, {"EXEC"}},
	{{"MULTI"}, {"SET", "k", "v"}, {"GET", "k"}, {"EXEC"}, {"EXEC"}},
	{{"MULTI"}, {"PING"}, {"DISCARD"}},
	{{"MULTI"}, {"PUBLISH", "c", "m"}, {"EXEC"}},
	{{"WATCH", "k"}, {"UNWATCH"}, {"EXEC"}, {"DISCARD"}},
	{{"SUBSCRIBE", "c"}, {"GET", "k"}, {"SET", "k", "v"}, {"PING"}},
	{{"EVAL", "return 1", "0"}}, {{"EVAL", "return 1", "1", "k"}},
	{{"EVAL", "return redis.call('get', 'k')", "0"}},
	{{"EVAL", "return redis.call('set', KEYS[1], 1)", "1", "k"}},
	{{"EVAL", "redis.call('del', KEYS[1]) return redis.call('set', KEYS[1], 1)", "1", "k"}, {"DEL", "k"}},
	{{"EVAL", "redis.pcall('set', KEYS[1], 1) redis.pcall('del', KEYS[1]) return redis.pcall('set', KEYS[1], 1)", "1", "k"}, {"DEL", "k"}},
	{{"EVAL", "#!lua\nreturn redis.call('get', 'k')", "0"}},
	{{"EVAL", "#!lua flags=no-writes\nreturn redis.call('get', KEYS[1])", "1", "k"}},
	{{"EVAL", "#!lua flags=no-writes,allow-stale\nreturn redis.call('get', KEYS[1])", "1", "k"}},
	{{"EVAL", "#!lua flags=allow-oom\nreturn redis.call('set', KEYS[1], 1)", "1", "k"}, {"DEL", "k"}},
	{{"MULTI"}, {"EVAL", "#!lua flags=allow-oom\nreturn redis.call('get', KEYS[1])", "1", "k"}, {"EXEC"}},
	{{"EVAL_RO", "return redis.call('get', KEYS[1])", "1", "k"}}, {{"EVAL_RO", "return redis.call('del', KEYS[1])", "1", "k"}},
	{{"EVAL_RO", "#!lua\nreturn 1", "1", "k"}}, {{"EVAL_RO", "#!lua flags=no-writes\nreturn 1", "1", "k"}},
	{{"EVALSHA", strings.Repeat("0", 40), "1", "k"}},
}
