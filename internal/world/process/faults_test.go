//go:build realtime

package process

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/core/cluster"
)

// watchdog bounds a read that is expected to return, so that a broken test ends.
const watchdog = 30 * time.Second

func refused(t *testing.T, addr string) bool {
	t.Helper()
	c, err := net.DialTimeout("tcp", addr, time.Second)
	if err == nil {
		_ = c.Close()
	}
	return errors.Is(err, syscall.ECONNREFUSED)
}

func timedOut(err error) bool {
	return errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, context.DeadlineExceeded)
}

func ended(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
}

func TestCutLosesRequestsOrReplies(t *testing.T) {
	w := start(t, cluster.Single, 1, 2)
	up := cluster.Link{From: "c1", To: "n1"}
	for _, c := range []struct {
		name    string
		link    cluster.Link
		applied string
	}{
		{name: "request", link: up},
		{name: "reply", link: up.Back(), applied: "request or reply"},
	} {
		client, other := dial(t, w, "c1", "n1"), dial(t, w, "c2", "n1")
		must(t, w.Cut(t.Context(), c.link, cluster.Drop))
		if err := client.Set(t.Context(), c.name, "request or reply", 0).Err(); !timedOut(err) {
			t.Errorf("%s cut: the client got %v, not a time-out", c.name, err)
		}
		if err := other.Ping(t.Context()).Err(); err != nil {
			t.Errorf("%s cut: another client got %v", c.name, err)
		}
		if got := stored(t, w, "n1", c.name); got != c.applied {
			t.Errorf("%s cut: the node holds %q, want %q", c.name, got, c.applied)
		}
		must(t, w.Mend(t.Context(), c.link))
		must(t, dial(t, w, "c1", "n1").Ping(t.Context()).Err())
		if got := stored(t, w, "n1", c.name); got != c.applied {
			t.Errorf("%s healed: the node holds %q, want %q: lost bytes came back", c.name, got, c.applied)
		}
	}
}

// When a link heals, a connection that lost bytes must end, and one that lost none must continue.
func TestMendEndsConnectionsWithAHole(t *testing.T) {
	w := start(t, cluster.Single, 1, 1)
	addr := w.Endpoints("c1")["n1"]
	holed, whole := rawPing(t, addr), rawPing(t, addr)
	link := cluster.Link{From: "c1", To: "n1"}
	must(t, w.Cut(t.Context(), link, cluster.Drop))
	// This is more than the socket buffers hold, so Write returns only after the proxy has dropped some.
	must(t, holed.(*net.TCPConn).SetWriteBuffer(64<<10))
	_, err := holed.Write(bytes.Repeat([]byte("PING\r\n"), 1<<20))
	must(t, err)
	must(t, w.Mend(t.Context(), link))
	must(t, holed.SetReadDeadline(time.Now().Add(watchdog)))
	if _, err := holed.Read(make([]byte, 9)); !ended(err) {
		t.Errorf("the connection with a hole goes on: %v", err)
	}
	_, err = whole.Write([]byte("PING\r\n"))
	must(t, err)
	must(t, whole.SetReadDeadline(time.Now().Add(watchdog)))
	if _, err := whole.Read(make([]byte, 9)); err != nil {
		t.Errorf("the connection without a hole is over: %v", err)
	}
}

func rawPing(t *testing.T, addr string) net.Conn {
	t.Helper()
	c, err := net.Dial("tcp", addr)
	must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	_, err = c.Write([]byte("PING\r\n"))
	must(t, err)
	_, err = bufio.NewReaderSize(c, 16).ReadString('\n')
	must(t, err)
	return c
}

func TestResetRefusesAtOnce(t *testing.T) {
	w := start(t, cluster.Single, 1, 1)
	client := dial(t, w, "c1", "n1")
	link := cluster.Link{From: "n1", To: "c1"}
	must(t, w.Cut(t.Context(), link, cluster.Reset))
	if err := client.Set(t.Context(), "k", "v", 0).Err(); !ended(err) && !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("the old connection got %v", err)
	}
	if !refused(t, w.Endpoints("c1")["n1"]) {
		t.Error("a new connection was not refused")
	}
	must(t, w.Mend(t.Context(), link))
	must(t, dial(t, w, "c1", "n1").Ping(t.Context()).Err())
}

// TestDelay covers a slow link, and a write that arrives after its sender has timed out.
func TestDelay(t *testing.T) {
	w := start(t, cluster.Single, 1, 1)
	client := dial(t, w, "c1", "n1")
	link := cluster.Link{From: "c1", To: "n1"}
	must(t, w.Delay(t.Context(), link, 60*time.Millisecond))
	begin := time.Now()
	must(t, client.Set(t.Context(), "slow", "v", 0).Err())
	if d := time.Since(begin); d < 60*time.Millisecond {
		t.Errorf("over a link with 60 ms more the call took %s", d)
	}
	const late = 3 * readTimeout
	must(t, w.Delay(t.Context(), link, late))
	begin = time.Now()
	if err := client.Set(t.Context(), "late", "v", 0).Err(); !timedOut(err) {
		t.Errorf("over a link with %s more the call got %v", late, err)
	}
	// A packet on its way does not come sooner because the link has healed.
	must(t, w.Delay(t.Context(), link, 0))
	if got := stored(t, w, "n1", "late"); got != "" && time.Since(begin) < late {
		t.Errorf("the late write is there already: %q", got)
	}
	eventually(t, "the late write arrives", func() bool { return stored(t, w, "n1", "late") == "v" })
	if d := time.Since(begin); d < late {
		t.Errorf("the late write arrived after %s, before its time", d)
	}
}

func TestErrorReply(t *testing.T) {
	w := start(t, cluster.Single, 1, 2)
	client, ctx := dial(t, w, "c1", "n1"), t.Context()
	const reply = "ERR something is wrong"
	must(t, w.ErrorReply(ctx, "n1", reply))
	pipe := client.Pipeline()
	set, echo := pipe.Set(ctx, "a", "1", 0), pipe.Echo(ctx, "hello")
	if _, err := pipe.Exec(ctx); err == nil || set.Err() == nil || set.Err().Error() != reply || echo.Val() != "hello" {
		t.Errorf("got %v and %v, want the error only for the command with a key", set, echo)
	}
	must(t, w.ErrorReply(ctx, "n1", ""))
	if n, err := client.Exists(ctx, "a").Result(); err != nil || n != 0 {
		t.Errorf("afterwards EXISTS gives %d, %v; want 0", n, err)
	}
	if err := w.ErrorReply(ctx, "n1", "OOM no memory"); !errors.Is(err, cluster.ErrUnsupported) {
		t.Errorf("OOM gives %v", err)
	}
}

func TestLoseReply(t *testing.T) {
	w := start(t, cluster.Single, 1, 2)
	client := dial(t, w, "c1", "n1")
	must(t, w.LoseReply(t.Context(), "c1", "n1", "set", 2))
	must(t, client.Set(t.Context(), "a", "1", 0).Err())
	must(t, client.Get(t.Context(), "a").Err())
	if err := client.Set(t.Context(), "a", "2", 0).Err(); !ended(err) {
		t.Errorf("the second SET got %v, want an end of the connection", err)
	}
	if got := stored(t, w, "n1", "a"); got != "2" {
		t.Errorf("the node holds %q: the command was not executed", got)
	}
	must(t, client.Set(t.Context(), "a", "3", 0).Err())
}

func TestClocks(t *testing.T) {
	w := start(t, cluster.Single, 1, 1)
	client := dial(t, w, "c1", "n1")
	ctx := t.Context()
	must(t, client.Set(ctx, "k", "v", 10*time.Second).Err())
	begin := time.Now()
	must(t, w.JumpClock(ctx, "n1", 11*time.Second))
	if err := client.Get(ctx, "k").Err(); err != redis.Nil {
		t.Errorf("after a jump past its time the key says %v", err)
	}
	t.Logf("from jump to effect %s", time.Since(begin))
	must(t, w.ResetClock(ctx, "n1"))
	must(t, client.Set(ctx, "k", "v", 10*time.Second).Err())
	must(t, w.JumpClock(ctx, "n1", -20*time.Second))
	if left := client.PTTL(ctx, "k").Val(); left < 29*time.Second || left > 31*time.Second {
		t.Errorf("after a jump back by 20 s a key of 10 s has %s left", left)
	}
	must(t, w.ResetClock(ctx, "n1"))
	must(t, client.Set(ctx, "k", "v", time.Minute).Err())
	begin = time.Now()
	must(t, w.RateClock(ctx, "n1", 10))
	const wrong = 20 * time.Millisecond // nine times the possible calibration error
	if off := shownOffset(t, client); off < -wrong || off > 9*time.Since(begin)+wrong {
		t.Errorf("a change of rate made the clock jump by %s in %s", off, time.Since(begin))
	}
	time.Sleep(200 * time.Millisecond)
	if off := shownOffset(t, client); off < 1700*time.Millisecond || off > 9*time.Since(begin)+wrong {
		t.Errorf("after 0.2 s at ten times the rate the clock is ahead by %s", off)
	}
	must(t, w.RateClock(ctx, "n1", 1))
	ahead := shownOffset(t, client)
	time.Sleep(50 * time.Millisecond)
	if now := shownOffset(t, client); (now - ahead).Abs() > 5*time.Millisecond {
		t.Errorf("at rate 1 the clock moved from %s to %s ahead", ahead, now)
	}
	must(t, w.Kill(ctx, "n1"))
	must(t, w.Restart(ctx, "n1", cluster.Keep))
	if now := shownOffset(t, dial(t, w, "c1", "n1")); (now - ahead).Abs() > 5*time.Millisecond {
		t.Errorf("a restart moved the clock from %s to %s ahead", ahead, now)
	}
	must(t, w.ResetClock(ctx, "n1"))
	if now := shownOffset(t, dial(t, w, "c1", "n1")); now.Abs() > 5*time.Millisecond {
		t.Errorf("after a reset the clock is %s off", now)
	}
}

// shownOffset returns how far a node's clock is ahead, from its fastest reply. The error is up to half the
// round trip, so on a busy machine it samples until that is short.
func shownOffset(t *testing.T, c *redis.Client) (off time.Duration) {
	t.Helper()
	for best, i := time.Hour, 0; i < 5 || best > 2*time.Millisecond && i < 500; i++ {
		before := time.Now()
		shown, err := c.Time(t.Context()).Result()
		must(t, err)
		if took := time.Since(before); took < best {
			best, off = took, shown.Sub(before.Add(took/2).Round(0))
		}
	}
	return off
}

func TestKillRestartStallFlush(t *testing.T) {
	w := start(t, cluster.Independent, 2, 1)
	ctx := t.Context()
	client := dial(t, w, "c1", "n1")
	must(t, client.Set(ctx, "k", "v", 0).Err())
	must(t, w.Kill(ctx, "n1"))
	if err := client.Get(ctx, "k").Err(); !ended(err) && !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("a killed node says %v", err)
	}
	begin := time.Now()
	must(t, w.Restart(ctx, "n1", cluster.Keep))
	t.Logf("restart took %s", time.Since(begin).Round(time.Millisecond))
	if got := dial(t, w, "c1", "n1").Get(ctx, "k").Val(); got != "v" {
		t.Errorf("after a restart that keeps, the key is %q", got)
	}
	must(t, w.Restart(ctx, "n1", cluster.Lose))
	if got := dial(t, w, "c1", "n1").Get(ctx, "k").Val(); got != "" {
		t.Errorf("after a restart that loses, the key is %q", got)
	}
	if err := w.Restart(ctx, "n1", cluster.Fsynced); !errors.Is(err, cluster.ErrUnsupported) {
		t.Errorf("a restart as of the last fsync says %v", err)
	}

	client = dial(t, w, "c1", "n1")
	must(t, w.Stall(ctx, "n1"))
	if err := client.Set(ctx, "late", "v", 0).Err(); !timedOut(err) {
		t.Errorf("a stalled node says %v", err)
	}
	must(t, w.Unstall(ctx, "n1"))
	eventually(t, "the request to the stalled node is applied late", func() bool {
		return stored(t, w, "n1", "late") == "v"
	})
	must(t, w.Flush(ctx, "n1", false))
	if got := stored(t, w, "n1", "late"); got != "" {
		t.Errorf("after a flush the key is %q", got)
	}
	script := redis.NewScript("return 1")
	client = dial(t, w, "c1", "n2")
	must(t, script.Load(ctx, client).Err())
	must(t, w.Flush(ctx, "n2", true))
	if err := script.EvalSha(ctx, client, nil).Err(); err == nil || !strings.Contains(err.Error(), "NOSCRIPT") {
		t.Errorf("after a flush of the scripts EVALSHA says %v", err)
	}
}

func TestPromote(t *testing.T) {
	w := start(t, cluster.Replicated, 3, 2)
	ctx := t.Context()
	client, raw := dial(t, w, "c1", cluster.Primary), rawPing(t, w.Endpoints("c1")[cluster.Primary])
	must(t, client.Set(ctx, "a", "1", 0).Err())
	eventually(t, "a is replicated", func() bool {
		return stored(t, w, "n2", "a") == "1" && stored(t, w, "n3", "a") == "1"
	})
	cut := cluster.Link{From: "n1", To: "n2"}
	must(t, w.Cut(ctx, cut, cluster.Drop))
	must(t, client.Set(ctx, "b", "1", 0).Err())
	eventually(t, "b reaches the other replica", func() bool { return stored(t, w, "n3", "b") == "1" })
	if got := stored(t, w, "n2", "b"); got != "" {
		t.Fatalf("b passed a cut link: %q", got)
	}
	begin := time.Now()
	must(t, w.Promote(ctx, "n2"))
	t.Logf("promotion took %s", time.Since(begin).Round(time.Millisecond))
	if w.PrimaryNode() != "n2" {
		t.Errorf("the primary is %s", w.PrimaryNode())
	}
	must(t, raw.SetReadDeadline(time.Now().Add(watchdog)))
	if _, err := raw.Read(make([]byte, 1)); !ended(err) {
		t.Errorf("the connection to the old primary goes on: %v", err)
	}
	client = dial(t, w, "c1", cluster.Primary)
	if got := client.Get(ctx, "a").Val() + client.Get(ctx, "b").Val(); got != "1" {
		t.Errorf("a and b on the new primary are %q, want the cut write lost", got)
	}
	must(t, client.Set(ctx, "c", "1", 0).Err())
	eventually(t, "the third node follows", func() bool { return stored(t, w, "n3", "c") == "1" })
	if got := stored(t, w, "n1", "c"); got != "" {
		t.Errorf("the old primary follows without a restart: %q", got)
	}
	must(t, w.Mend(ctx, cut))
	must(t, w.Restart(ctx, "n1", cluster.Keep))
	eventually(t, "the old primary comes back as a replica", func() bool { return stored(t, w, "n1", "c") == "1" })
	// A cut of the primary's name hits the node behind it.
	must(t, w.Cut(ctx, cluster.Link{From: "c1", To: cluster.Primary}, cluster.Reset))
	if !refused(t, w.Endpoints("c1")[cluster.Primary]) || !refused(t, w.Endpoints("c1")["n2"]) ||
		refused(t, w.Endpoints("c1")["n3"]) {
		t.Error("the wrong proxies refuse")
	}
}

func TestResource(t *testing.T) {
	w := start(t, cluster.Single, 1, 2, func(cfg *Config) {
		cfg.ResourceHandler = func(client string) func([]byte) []byte {
			return func(line []byte) []byte { return append([]byte(client+":"), line...) }
		}
	})
	c, err := net.Dial("tcp", w.Endpoints("c2")[cluster.Resource])
	must(t, err)
	defer func() { _ = c.Close() }()
	r := bufio.NewReader(c)
	for _, word := range []string{"one", "two"} {
		_, err = io.WriteString(c, word+"\n")
		must(t, err)
		line, err := r.ReadString('\n')
		must(t, err)
		if line != "c2:"+word+"\n" {
			t.Errorf("the resource says %q", line)
		}
	}
	must(t, w.Cut(t.Context(), cluster.Link{From: "c2", To: cluster.Resource}, cluster.Reset))
	must(t, c.SetReadDeadline(time.Now().Add(watchdog)))
	if _, err := r.ReadByte(); !ended(err) {
		t.Errorf("a reset link to the resource says %v", err)
	}
}
