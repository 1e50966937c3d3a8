//go:build linux

package subprocess

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"
	"time"
)

// dumpedThread returns a thread of a dump that has the given frames above a line of Sale.java, if that is not 0.
func dumpedThread(id, line int, frames ...string) string {
	text := fmt.Sprintf("&quot;t%d&quot; #%[1]d prio=5 nid=%#[1]x waiting\n", id)
	for _, frame := range frames {
		text += "\tat " + frame + "(X.java:1)\n"
	}
	if line != 0 {
		text += fmt.Sprintf("\tat shop.Sale.run(Sale.java:%d)\n", line)
	}
	return text + "\n"
}

func TestThreadDumpsGiveALineOnlyWhereItIsCertain(t *testing.T) {
	const loopID, future = 9, "java.util.concurrent.CompletableFuture.get"
	awaits := func(id, line int) string { return dumpedThread(id, line, future, "org.redisson.RedissonLock.lock") }
	reads := func(id, line int) string {
		return dumpedThread(id, line, "sun.nio.ch.NioSocketImpl.read", "redis.clients.jedis.Jedis.get")
	}
	cleaner := dumpedThread(3, 0, "java.lang.Object.wait", "java.lang.ref.ReferenceQueue.remove", "org.postgresql.util.LazyCleaner$1.run")
	hooks := &Hooks{dir: t.TempDir()}
	d := hooks.threadDumps(1)
	var writes, dumps strings.Builder
	for _, c := range []struct {
		name       string
		ms         time.Duration
		writers    []int
		dump, want string
	}{
		{"one caller", 0, []int{loopID}, awaits(1, 10), "\"t1\" #1\tSale.java:10"},
		{"its next request", 1, []int{loopID}, awaits(1, 10), "\"t1\" #1\tSale.java:10"},
		{"a renewal while it waits", 1000, []int{loopID}, awaits(1, 10), nowhere},
		{"another caller while it waits", 2000, []int{loopID}, awaits(1, 10) + awaits(2, 14), "\"t2\" #2\tSale.java:14"},
		{"two callers", 3000, []int{loopID}, awaits(1, 11) + awaits(2, 15), nowhere},
		{"two callers on one line", 4000, []int{loopID, loopID}, awaits(1, 12) + awaits(2, 12), "1?\tSale.java:12"},
		{"more requests than callers", 5000, []int{loopID, loopID}, awaits(1, 13), nowhere},
		{"a thread that writes itself", 6000, []int{2}, reads(1, 20) + reads(2, 21), "\"t2\" #2\tSale.java:21"},
		{"a wait for an earlier call", 7000, []int{loopID}, dumpedThread(1, 30, future, "io.lettuce.core.protocol.AsyncCommand.await"), nowhere},
		{"a sleeper", 8000, []int{loopID}, dumpedThread(1, 31, "java.lang.Thread.sleep"), nowhere},
		{"a writer that has gone on", 9000, []int{1}, dumpedThread(1, 32, "java.lang.Thread.sleep") + awaits(2, 33), nowhere},
		{"beside a cleaner thread", 9500, []int{loopID}, awaits(1, 34) + cleaner, "\"t1\" #1\tSale.java:34"},
		{"before a late dump", 10000, []int{1}, reads(1, 40), "\"t1\" #1\tSale.java:40"},
		{"a late dump", 11000, []int{1}, "", nowhere},
	} {
		for fd, writer := range c.writers {
			fmt.Fprintln(&writes, int64(c.ms*time.Millisecond), fd, writer)
			if c.dump != "" {
				dumps.WriteString("Full thread dump\n\n" + c.dump + dumpedThread(loopID, 0, "sun.nio.ch.EPoll.wait", "io.netty.channel.nio.NioEventLoop.run"))
			}
		}
		for path, text := range map[string]string{hooks.writes(1): writes.String(), hooks.log(1): dumps.String()} {
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if got := d.location(); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

func FuzzThreadDumps(f *testing.F) {
	f.Add("0 5 1\n0 6 9\n", "Full thread dump\n\nFull thread dump\n\n"+dumpedThread(1, 10, "sun.nio.ch.NioSocketImpl.read", "redis.clients.jedis.Jedis.get"))
	f.Fuzz(func(t *testing.T, writes, dumps string) {
		var d threadDumps
		d.add(writes, dumps)
		if d.requests > 0 && !strings.Contains(d.last, "\t") {
			t.Errorf("%q is no location", d.last)
		}
	})
}

func TestAFrameWithoutASourceFileIsALibrary(t *testing.T) {
	stack := dumpedThread(1, 10, "sun.nio.ch.NioSocketImpl.read", "redis.clients.jedis.Jedis.setnx", "com.example.Lock.acquire")
	for want, files := range map[string][]string{"Sale.java:10": {"src/Sale.java", ".m2/X.java"}, "X.java:1": {"src/Sale.java", "src/X.java"}} {
		tree := fstest.MapFS{}
		for _, name := range files {
			tree[name] = &fstest.MapFile{}
		}
		if got := parseCall(stack, findSources(tree)).line; got != want {
			t.Errorf("with %v: %s, want %s", files, got, want)
		}
	}
	if got := parseCall(stack, nil).line; got != "X.java:1" {
		t.Errorf("without sources: %s", got)
	}
}
