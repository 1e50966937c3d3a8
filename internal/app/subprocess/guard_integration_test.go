//go:build integration && linux

package subprocess

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// bypassing returns a command that connects to an address without the preload library.
func bypassing(t *testing.T, address string) string {
	return "env LD_PRELOAD= " + goProgram(t, address)
}

// goProgram returns a command that connects to an address, past the C library.
func goProgram(t *testing.T, address string) string {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("DIAL=%s %q -test.run=TestDialHelper", address, self)
}

// listen starts a server, and returns its address and a function that reports whether it was reached.
func listen(t *testing.T, network, address string) (string, func() bool) {
	l, err := net.Listen(network, address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l.Addr().String(), func() bool {
		_ = l.(interface{ SetDeadline(time.Time) error }).SetDeadline(time.Now().Add(50 * time.Millisecond))
		conn, err := l.Accept()
		if err == nil {
			_ = conn.Close()
		}
		return err == nil
	}
}

// runOnce runs one worker, and accepts any result.
func runOnce(a *runner.App) *trace.Trace {
	return execute(a, plan.Plan{Starts: []time.Duration{0}, Stop: time.Minute}, runner.Setting{Context: context.Background(), Seed: 1, Fresh: true})
}

func TestNoCommandReachesAnUnnamedServer(t *testing.T) {
	tcp, reachedTCP := listen(t, "tcp", "127.0.0.1:0")
	local, reachedLocal := listen(t, "unix", filepath.Join(t.TempDir(), "s"))
	python := fmt.Sprintf(`python3 -c "import socket; socket.create_connection(('127.0.0.1', %s))"`, tcp[len("127.0.0.1:"):])
	for name, c := range map[string]struct{ command, address string }{
		"Python":                   {python, tcp},
		"Go":                       {goProgram(t, tcp), tcp},
		"Go, to a Unix socket":     {goProgram(t, local), local},
		"Python after Go":          {goProgram(t, "$REDIS_URL") + " && " + python, tcp},
		"Go without any variables": {"env -i LD_PRELOAD= " + goProgram(t, tcp), tcp},

		"Go in real time":                   {bypassing(t, tcp), tcp},
		"Go in real time, to a Unix socket": {bypassing(t, local), local},
		"Python after Go in real time":      {bypassing(t, "$REDIS_URL") + " && " + python, tcp},
	} {
		for role, o := range map[string]Options{"setup": {Setup: c.command}, "check": {Check: c.command}} {
			t.Run(name+" as the "+role, func(t *testing.T) {
				o.Command = []string{"python3", "-c", "pass"}
				recorded := runOnce(build(t, o))
				if reachedTCP() || reachedLocal() {
					t.Error("the server was reached")
				}
				if !strings.Contains(recorded.Unknown, c.address+", which was refused") {
					t.Errorf("the refusal is not reported: %+v", recorded)
				}
			})
		}
	}
}

func TestProgramInRealTimeReachesRedisAndNamedServers(t *testing.T) {
	address, reached := listen(t, "tcp", "127.0.0.1:0")
	const incr = `python3 -c "import os, redis; print(redis.from_url(os.environ['REDIS_URL']).incr('n'))"`
	recorded := runOnce(build(t, Options{
		Command: []string{"sh", "-c", incr},
		Setup:   strings.Join([]string{incr, bypassing(t, "$REDIS_URL"), bypassing(t, address)}, " && "),
		Real:    []string{"http://" + address},
	}))
	if !reached() || recorded.Unknown+recorded.Error != "" {
		t.Fatalf("the named server was not reached: %+v", recorded)
	}
	// The attempt in virtual time has left nothing behind.
	if got := recorded.Events[len(recorded.Events)-1].Shown; got != "3" {
		t.Errorf("the worker counted to %s, want 3", got)
	}
}

func TestFailingCheckStaysInVirtualTime(t *testing.T) {
	for name, check := range map[string]string{
		"shell":                             "date +%F; exit 1",
		"static program without connection": goProgram(t, "") + " >/dev/null; date +%F; exit 1",
		"the same without the library":      bypassing(t, "") + " >/dev/null; date +%F; exit 1",
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("TZ", "UTC")
			a := build(t, Options{Command: []string{"true"}, Check: check})
			for range 2 {
				if recorded := runOnce(a); recorded.Broken != "2026-01-01" {
					t.Fatalf("the check saw another date: %+v", recorded)
				}
			}
		})
	}
}
