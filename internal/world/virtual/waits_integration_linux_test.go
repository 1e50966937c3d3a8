//go:build integration

package virtual

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// peer is a server that reads and never answers. With cut, it is unreachable after 10 seconds.
type peer struct {
	net.Conn
	cut    bool
	dialed time.Time
}

func (p peer) Unreachable() bool { return p.cut && time.Since(p.dialed) > 10*time.Second }

func dialPeer(cut bool) func(context.Context, string) (net.Conn, error) {
	return func(context.Context, string) (net.Conn, error) {
		near, far := net.Pipe()
		go func() { _, _ = io.Copy(io.Discard, far) }() // ends when the program does
		return peer{near, cut, time.Now()}, nil
	}
}

func TestAlarmsRunInVirtualTime(t *testing.T) {
	needs.Programs(t, "cc", "python3")
	const interrupted = "interrupted, 3"
	for wait, want := range map[string]string{
		"sleep": interrupted, "select": interrupted, "asyncio": interrupted, "recv": interrupted, "event": interrupted,
		"pause": interrupted, "cancelled": "3, 60", "periodic": "9, 60",
	} {
		h := runProgram(t, Program{Args: []string{"python3", "testdata/alarm.py", wait}, Dial: dialPeer(false)})
		if got := strings.Join(h.lines, ", "); got != want {
			t.Errorf("%s: got %q, want %q (%v)", wait, got, want, h.err)
		}
	}
}

func TestAlarmsRunInCopies(t *testing.T) {
	needs.Programs(t, "cc", "python3")
	program := started(t, true, "python3", "-c", "import sys; sys.argv[1:] = [input()]; exec(open('testdata/alarm.py').read())")
	if h := runProgram(t, program, "sleep"); strings.Join(h.lines, ", ") != "interrupted, 3" {
		t.Errorf("%q: %v", h.lines, h.err)
	}
}

func TestUnsupportedTimersAreRefusedByNameWhenDue(t *testing.T) {
	needs.Programs(t, "cc", "python3")
	for _, c := range []struct {
		wait, name string
		due        time.Duration
	}{{"blocked", "SIGALRM", 3 * time.Second}, {"posix-timer", "timer_create", 30 * time.Second}} {
		h := runProgram(t, Program{Args: []string{"python3", "testdata/alarm.py", c.wait}})
		if !errors.Is(h.err, ErrUnable) || !strings.Contains(h.err.Error(), c.name) || h.took.Round(time.Second) != c.due {
			t.Errorf("%s: after %v: %v", c.wait, h.took, h.err)
		}
	}
}

func TestTCPTimeouts(t *testing.T) {
	needs.Programs(t, "cc", "python3")
	const probes = "SO_KEEPALIVE=1 TCP_KEEPIDLE=4 TCP_KEEPINTVL=2 TCP_KEEPCNT=3"
	for _, c := range []struct {
		args string
		cut  bool
		want string
	}{
		{probes + " connect", true, "closed at 18"}, // last answer at 8, probes at 12, 14 and 16
		{"connect " + probes, true, "closed at 18"},
		{probes + " TCP_USER_TIMEOUT=20000 connect", true, "closed at 28"},
		{"TCP_USER_TIMEOUT=5000 connect send", true, "closed at 16"},
		{probes + " connect send", true, "open"},
		{"TCP_USER_TIMEOUT=5000 connect", true, "open"},
		{probes + " TCP_USER_TIMEOUT=5000 connect send", false, "open"},
	} {
		args := append([]string{"python3", "testdata/keepalive.py"}, strings.Fields(c.args)...)
		if h := runProgram(t, Program{Args: args, Dial: dialPeer(c.cut)}); strings.Join(h.lines, "") != c.want {
			t.Errorf("%s, cut %v: got %q, want %q (%v)", c.args, c.cut, h.lines, c.want, h.err)
		}
	}
}

func TestStdioWaitsInVirtualTime(t *testing.T) {
	needs.Programs(t, "cc")
	program := built(t, "stdio")
	const want = "descriptor 0, fgets a, getline b, scanf c, fread d, getc e, fdopen f, reopened"
	if h := runProgram(t, Program{Args: program}, strings.Fields("a b c d e f")...); strings.Join(h.lines, ", ") != want {
		t.Errorf("got %q, want %q (%v)", h.lines, want, h.err)
	}
}
