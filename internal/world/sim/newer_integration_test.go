//go:build integration

package sim

import (
	"bytes"
	"compress/gzip"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

var updateNewer = flag.Bool("update-newer", false, "record command_newer.resp3.gz from the servers")

// newerCommandsOf returns the simulated commands that Redis 7.0 lacks and that follow this server.
func newerCommandsOf(version string) []string {
	if version == needs.NewestValkey {
		return []string{"DELIFEQ"}
	}
	return strings.Fields(`DELEX DIGEST MSETEX WAITAOF HEXPIRE HPEXPIRE HEXPIREAT HPEXPIREAT HTTL HPTTL HEXPIRETIME
		HPEXPIRETIME HPERSIST HSETEX HGETEX HGETDEL`)
}

// newerCommands returns them for all servers. They have differential tests of their own.
func newerCommands() []string {
	return append(newerCommandsOf(needs.NewestRedis), newerCommandsOf(needs.NewestValkey)...)
}

// The node reports the version whose commands it has, and accepts what the clients of that version send first.
func TestVersionIsThatOfTheNewestRedis(t *testing.T) {
	p := pairWith(t, startServer(t, needs.Redis(t, needs.NewestRedis), epoch, "--appendonly", "yes"))
	for line := range strings.Lines(`EVAL return{redis.REDIS_VERSION,redis.REDIS_VERSION_NUM} 0
		CLIENT SETINFO LIB-NAME x
		CLIENT NO-TOUCH ON
		CLIENT MAINT_NOTIFICATIONS ON
		CONFIG GET appendonly`) {
		if d := p.do(strings.Fields(line)...); d != "" {
			t.Error(d)
		}
	}
	for _, command := range []string{"HELLO", "INFO"} {
		reply := string(p.sess.feed(string(encode([]string{command}))).reply)
		if want := strings.TrimPrefix(needs.NewestRedis, "redis-") + "\r\n"; !strings.Contains(reply, want) {
			t.Errorf("%s does not report %q: %.200q", command, want, reply)
		}
	}
}

// An old node rejects the newer commands as Redis 7.0 does.
func TestOldNodeLacksNewerCommands(t *testing.T) {
	p := newPair(t)
	requests := [][]string{{"SET", "k", "v", "IFEQ", "w"}, {"COMMAND", "COUNT"}, {"INCREX", "k"}}
	for _, name := range newerCommands() {
		requests = append(requests, []string{name, "k"}, []string{"EVAL", "return redis.pcall(ARGV[1], 'k')", "0", name})
	}
	for _, args := range requests {
		if d := p.do(args...); d != "" {
			t.Error(d)
		}
	}
	if unknown := p.node.world.Unsimulated(); len(unknown) > 0 {
		t.Errorf("not simulated: %q", unknown)
	}
}

func record(t *testing.T, file string, content []byte) {
	if err := os.WriteFile(file, content, 0o644); err != nil {
		t.Fatal(err)
	}
}

// A client that asks COMMAND for a newer command gets the reply of a server that has it.
func TestNewerCommandsAreDescribed(t *testing.T) {
	replies := map[string][]byte{}
	for _, version := range []string{needs.NewestRedis, needs.NewestValkey} {
		p := pairWith(t, startServer(t, needs.Redis(t, version), epoch))
		p.conn.query(t, "HELLO", "3")
		p.sess.feed(string(encode([]string{"HELLO", "3"})))
		for _, name := range newerCommandsOf(version) {
			reply, err := p.conn.ask(encode([]string{"COMMAND", "INFO", name}))
			if err != nil {
				t.Fatal(err)
			}
			replies[name] = bytes.TrimPrefix(reply, []byte("*1\r\n"))
			if d := p.do("COMMAND", "INFO", name); d != "" && !*updateNewer {
				t.Errorf("%s\nRun this test with -update-newer.", d)
			}
		}
	}
	if !*updateNewer {
		return
	}
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed) // it writes to memory, which cannot fail
	fmt.Fprintf(w, "*%d\r\n", len(replies))
	for _, name := range slices.Sorted(maps.Keys(replies)) {
		_, _ = w.Write(replies[name])
	}
	_ = w.Close()
	record(t, "command_newer.resp3.gz", packed.Bytes())
}
