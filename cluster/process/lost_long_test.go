//go:build long

package process

import (
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/cluster/process/proxies"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

func pidOf(w *World, name string) int { return w.nodes[name].server.(*localServer).child.Pid }

// TestAServerThatDiesIsTold, whatever it runs and whatever hangs on it.
func TestAServerThatDiesIsTold(t *testing.T) {
	for _, tt := range []struct {
		topology  cluster.Topology
		nodes     int
		witnesses int
		victim    string
	}{
		{cluster.Single, 1, 0, "n1"},
		{cluster.Independent, 3, 0, "n2"},
		{cluster.Replicated, 2, 0, "n2"},
		{cluster.RedisCluster, 6, 0, "n4"},
		{cluster.Sentinel, 3, 3, "s2"},
		{cluster.Etcd, 3, 0, "n3"},
		{cluster.ZooKeeper, 3, 0, "n1"},
		{cluster.Postgres, 1, 0, "n1"},
	} {
		t.Run(string(tt.topology), func(t *testing.T) {
			needs.Met(t, AvailableFor(tt.topology))
			var l losses
			w := start(t, tt.topology, tt.nodes, 1, func(c *Config) { c.OnLost, c.Witnesses = l.add, tt.witnesses })
			must(t, syscall.Kill(pidOf(w, tt.victim), syscall.SIGKILL))
			l.await(t, "server "+tt.victim+" exited unexpectedly", "signal: killed")
			must(t, w.Attest(t.Context())) // has nothing to add
		})
	}
}

// TestAServerThatEndsInOrderIsTold too.
func TestAServerThatEndsInOrderIsTold(t *testing.T) {
	var l losses
	w := start(t, cluster.Single, 1, 1, func(c *Config) { c.OnLost = l.add })
	must(t, syscall.Kill(pidOf(w, "n1"), syscall.SIGTERM))
	l.await(t, "server n1 exited unexpectedly: exit status 0", "bye bye")
}

// TestASessionOfPostgresThatDies takes the server along: it would end all the
// other sessions and start them anew, with nobody told.
func TestASessionOfPostgresThatDies(t *testing.T) {
	needs.Met(t, AvailableFor(cluster.Postgres))
	var l losses
	w := start(t, cluster.Postgres, 1, 1, func(c *Config) { c.OnLost = l.add })
	var pid int
	must(t, connectPostgres(t, w, "c1").QueryRow(t.Context(), "SELECT pg_backend_pid()").Scan(&pid))
	must(t, syscall.Kill(pid, syscall.SIGKILL))
	l.await(t, "server n1 exited unexpectedly")
}

// TestWhatFaultsEndIsNoLoss: nothing is told of servers that somebody ends, nor
// of the end of the world.
func TestWhatFaultsEndIsNoLoss(t *testing.T) {
	for topology, nodes := range map[cluster.Topology]int{cluster.Single: 1, cluster.Etcd: 3} {
		t.Run(string(topology), func(t *testing.T) {
			needs.Met(t, AvailableFor(topology))
			var l losses
			w := start(t, topology, nodes, 1, func(c *Config) { c.OnLost = l.add })
			ctx := t.Context()
			must(t, w.Kill(ctx, "n1"))
			must(t, w.Attest(ctx)) // nobody expects it to answer
			must(t, w.Restart(ctx, "n1", cluster.Keep))
			must(t, w.Restart(ctx, "n1", cluster.Keep)) // kills it first
			must(t, w.Stall(ctx, "n1"))
			must(t, w.Attest(ctx))
			must(t, w.Unstall(ctx, "n1"))
			must(t, w.Attest(ctx))
			must(t, w.Close())
			if all := l.all(); len(all) > 0 {
				t.Errorf("told: %q", all)
			}
		})
	}
}

// TestTheLastMomentIsAttested: a server that dies just before the end of a run
// is told by the time that the world is closed, and one that hangs is told of.
func TestTheLastMomentIsAttested(t *testing.T) {
	var l losses
	w := start(t, cluster.Single, 1, 1, func(c *Config) { c.OnLost = l.add })
	must(t, syscall.Kill(pidOf(w, "n1"), syscall.SIGKILL))
	must(t, w.Attest(t.Context()))
	must(t, w.Close())
	if all := l.all(); len(all) != 1 {
		t.Errorf("told: %q", all)
	}
}

// TestAServerThatHangsIsNotAttested: somebody else has stopped it.
func TestAServerThatHangsIsNotAttested(t *testing.T) {
	w := start(t, cluster.Single, 1, 1)
	must(t, syscall.Kill(pidOf(w, "n1"), syscall.SIGSTOP))
	err := w.Attest(t.Context())
	if err == nil || !strings.Contains(err.Error(), "server n1 does not answer at the end of the run") {
		t.Errorf("it says %v", err)
	}
}

// TestAProxyThatGoesDeafIsTold, which toxiproxy only logs, and a relay as well.
func TestAProxyThatGoesDeafIsTold(t *testing.T) {
	for what, addr := range map[string]func(w *World) string{
		"a proxy":            func(w *World) string { return w.Endpoints("c1")["n1"] },
		"the junction of n2": func(w *World) string { return w.junctions["n2"].Addr() },
	} {
		t.Run(what, func(t *testing.T) {
			var l losses
			w := startCluster(t, func(c *Config) { c.OnLost = l.add })
			deafen(t, addr(w))
			l.await(t, what, "stopped accepting connections")
		})
	}
}

// deafen makes the next Accept at an address of this process fail.
func deafen(t *testing.T, addr string) {
	t.Helper()
	files, err := os.ReadDir("/proc/self/fd")
	must(t, err)
	for _, f := range files {
		fd, err := strconv.Atoi(f.Name())
		must(t, err)
		listens, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_ACCEPTCONN)
		if err != nil || listens == 0 {
			continue
		}
		own, err := unix.Getsockname(fd)
		if v4, ok := own.(*unix.SockaddrInet4); err == nil && ok && net.JoinHostPort(net.IP(v4.Addr[:]).String(), strconv.Itoa(v4.Port)) == addr {
			must(t, unix.Shutdown(fd, unix.SHUT_RD))
			return
		}
	}
	t.Fatalf("nobody listens at %s", addr)
}

// somebodys starts a redis-server that is not the world's.
func somebodys(t *testing.T, addr string) *exec.Cmd {
	t.Helper()
	host, port, err := net.SplitHostPort(addr)
	must(t, err)
	cmd := exec.Command(redisPath, "--port", port, "--bind", host, "--save", "", "--dir", t.TempDir())
	must(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Process.Kill() // it may be gone
		_ = cmd.Wait()         // how it ended was the test's doing
	})
	eventually(t, "a server", func() bool {
		c, err := net.DialTimeout("tcp", addr, time.Second)
		if err == nil {
			_ = c.Close() // only dialed
		}
		return err == nil
	})
	return cmd
}

// freeAddr is an address at which nobody listens.
func freeAddr(t *testing.T) string {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	must(t, ln.Close())
	return ln.Addr().String()
}

// onExisting starts a world on a server that is not its own.
func onExisting(t *testing.T, l *losses) (*World, string, *exec.Cmd) {
	t.Helper()
	needs.Met(t, Available())
	addr := freeAddr(t)
	cmd := somebodys(t, addr)
	w := start(t, cluster.Single, 1, 1, func(c *Config) {
		c.OnLost, c.Existing, c.KeyMark = l.add, []Existing{{Addr: addr}}, "holdfast:test:"
	})
	return w, addr, cmd
}

func TestAnExistingServerThatDies(t *testing.T) {
	var l losses
	w, addr, cmd := onExisting(t, &l)
	must(t, w.Attest(t.Context()))
	begin := time.Now()
	must(t, cmd.Process.Kill())
	l.await(t, "the server at "+addr+" stopped answering", "refused")
	needs.Within(t, "noticing the loss", time.Since(begin), maxSilence)
	w.cfg.KeyMark = "" // nobody is there to remove keys from
}

// TestAnExistingServerThatHangs: a short silence is nothing, a long one is.
func TestAnExistingServerThatHangs(t *testing.T) {
	var l losses
	_, addr, cmd := onExisting(t, &l)
	stop := func(sig syscall.Signal) { must(t, cmd.Process.Signal(sig)) }
	stop(syscall.SIGSTOP)
	time.Sleep(1300 * time.Millisecond) // more than one question goes unanswered for
	stop(syscall.SIGCONT)
	time.Sleep(maxSilence)
	if all := l.all(); len(all) > 0 {
		t.Errorf("of a short silence is told: %q", all)
	}
	stop(syscall.SIGSTOP)
	t.Cleanup(func() { stop(syscall.SIGCONT) }) // keys are removed at the end
	l.await(t, "the server at "+addr+" stopped answering", "timeout")
}

// TestAnExistingServerThatIsReplaced has forgotten what it knew, even if nobody
// saw it away: behind an address may be a balancer.
func TestAnExistingServerThatIsReplaced(t *testing.T) {
	var l losses
	needs.Met(t, Available())
	first, second := freeAddr(t), freeAddr(t)
	old := somebodys(t, first)
	somebodys(t, second)
	var leads atomic.Pointer[string]
	leads.Store(&first)
	r, err := proxies.StartRelay("balancer", "127.0.0.1", l.add, func(net.Conn) (string, []byte, error) { return *leads.Load(), nil, nil })
	must(t, err)
	t.Cleanup(func() { must(t, r.Close()) })
	start(t, cluster.Single, 1, 1, func(c *Config) {
		c.OnLost, c.Existing, c.KeyMark = l.add, []Existing{{Addr: r.Addr()}}, "holdfast:test:"
	})
	time.Sleep(2 * healthCheckEvery) // it has been asked
	leads.Store(&second)
	must(t, old.Process.Kill())
	l.await(t, "the server at "+r.Addr()+" was replaced or restarted")
}
