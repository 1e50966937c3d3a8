//go:build realtime && !small

package container

import (
	"net"
	"strings"
	"testing"
	"time"

	"github.com/moby/moby/client"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/cluster/process"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// TestKilledServerRefuses: the address of a killed server is gone with its
// container, and who dials that waits for about three seconds; at the proxies a
// server that is down refuses at once, like a process that has died.
func TestKilledServerRefuses(t *testing.T) {
	p, dir := open(t)
	w, err := process.Start(t.Context(), process.Config{Topology: cluster.Single, Nodes: 1, Clients: 1, Place: p, Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		begin := time.Now()
		if err := w.Close(); err != nil {
			t.Error(err)
		}
		t.Logf("close took %v", time.Since(begin).Round(time.Millisecond))
	})
	addr := w.Endpoints("c1")["n1"]
	if reply := ask(t, addr); reply != "+PONG\r\n" {
		t.Fatalf("a server that runs says %q", reply)
	}
	if err := w.Kill(t.Context(), "n1"); err != nil {
		t.Fatal(err)
	}
	begin := time.Now()
	for range 5 {
		if reply := ask(t, addr); reply != "" {
			t.Errorf("a server that was killed says %q", reply)
		}
	}
	needs.Within(t, "five refusals", time.Since(begin), time.Second)
	if err := w.Restart(t.Context(), "n1", cluster.Keep); err != nil {
		t.Fatal(err)
	}
	if reply := ask(t, addr); reply != "+PONG\r\n" {
		t.Errorf("a server that was started again says %q", reply)
	}
}

// ask sends a PING over a connection of its own and gives the answer, empty
// where the connection ends instead.
func ask(t *testing.T, addr string) string {
	t.Helper()
	c, err := net.DialTimeout("tcp", addr, time.Second)
	if err != nil {
		return ""
	}
	defer func() { _ = c.Close() }()
	_ = c.SetDeadline(time.Now().Add(10 * time.Second)) // a read fails if not
	_, _ = c.Write([]byte("PING\r\n"))
	reply := make([]byte, 64)
	n, _ := c.Read(reply)
	return string(reply[:n])
}

// TestAServerThatDiesIsTold: somebody else has killed it, past the world.
func TestAServerThatDiesIsTold(t *testing.T) {
	p, dir := open(t)
	told := make(chan *cluster.Lost, 2)
	w, err := process.Start(t.Context(), process.Config{
		Topology: cluster.Single, Nodes: 1, Clients: 1, Place: p, Dir: dir, OnLost: func(l *cluster.Lost) { told <- l },
	})
	if err != nil {
		t.Fatal(err)
	}
	closed := false
	t.Cleanup(func() {
		if err := w.Close(); err != nil && !closed {
			t.Error(err)
		}
	})
	kill := func() {
		p.mu.Lock()
		id := p.servers[len(p.servers)-1].id
		p.mu.Unlock()
		if _, err := p.api.ContainerKill(t.Context(), id, client.ContainerKillOptions{Signal: "SIGKILL"}); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Restart(t.Context(), "n1", cluster.Keep); err != nil { // the death of the first is a fault's
		t.Fatal(err)
	}
	kill()
	select {
	case l := <-told:
		if !strings.HasPrefix(l.Error(), "server n1 exited unexpectedly: n1 was terminated by signal 9") {
			t.Errorf("told: %v", l)
		}
	case <-time.After(20 * time.Second):
		t.Fatal("nobody was told")
	}
	// One that dies at the very end is known by the time that the world is closed.
	if err := w.Restart(t.Context(), "n1", cluster.Keep); err != nil {
		t.Fatal(err)
	}
	kill()
	if err := w.Attest(t.Context()); err != nil {
		t.Error(err)
	}
	closed = true
	if err := w.Close(); err != nil {
		t.Error(err)
	}
	if len(told) != 1 {
		t.Errorf("%d deaths were told of the last server", len(told))
	}
}
