package process

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/system/wait"
)

// How long servers are kept waiting by the machine is read from the kernel's own
// account of it: the time for which a thread was ready to run and had no core. It
// counts another's work, a quota that is used up and a virtual machine's own
// scheduler alike, and neither a thread that sleeps nor one that was stopped. With
// eight busy loops on two cores it agreed with what a ping over a connection of its
// own lost to the server, to the millisecond, and costs the server nothing.
//
// Servers that are not of this machine are asked, since nobody else can tell; what
// a PING takes longer than the quickest one is the network's time as well as the
// server's.

// Waited is told for how long a server was kept waiting up to a moment on
// [Monotonic]'s clock, since the one before. A wait counts when it is over, so that it
// may have begun earlier.
type Waited func(server string, from, to int64, lost time.Duration)

const (
	// waitsEvery is how often the kernel's account is read. Reading it takes a fiftieth
	// of the time at most, unless that would be seldom.
	waitsEvery  = 20 * time.Millisecond
	waitsEffort = 50
	waitsSeldom = 100 * time.Millisecond
	// pingEvery is how often a server is asked that the kernel does not know.
	pingEvery = 50 * time.Millisecond
)

// FollowWaits tells how long servers are kept waiting, until ctx ends. It may tell
// it from several goroutines at once, one for each server at most.
func (w *World) FollowWaits(ctx context.Context, tell Waited) {
	var asked sync.WaitGroup
	defer asked.Wait()
	for i, s := range w.cfg.Existing {
		asked.Go(func() {
			pings(ctx, s, func(from, to int64, lost time.Duration) { tell(w.nodeNames[i], from, to, lost) })
		})
	}
	if w.cfg.Existing != nil {
		return
	}
	accounts := map[string]*account{}
	last := Monotonic()
	for pause := waitsEvery; wait.For(ctx, pause) == nil; {
		now := Monotonic()
		for _, name := range w.servers() {
			if accounts[name] == nil {
				accounts[name] = &account{alone: w.nodes[name].direct != nil}
			}
			tell(name, last, now, accounts[name].since(ctx, w.nodes[name].serving.Load()))
		}
		last = now
		pause = min(max(waitsEvery, waitsEffort*time.Duration(Monotonic()-now)), waitsSeldom)
	}
}

// numbered is a server with a process that this machine's kernel knows.
type numbered interface {
	// PID is 0 where it is not known.
	PID(ctx context.Context) int
}

// PID implements numbered.
func (s *localServer) PID(context.Context) int { return s.child.Pid }

// account is what the kernel says of one server.
type account struct {
	alone  bool    // one thread runs all commands, as in Redis
	server *Server // that pid belongs to
	pid    int
	waited map[string]time.Duration // by thread
}

// since is the longest time that one of the server's threads has waited since the
// call before. Threads wait side by side, and most of them for nothing: what a
// request loses is the wait of the one that serves it.
func (a *account) since(ctx context.Context, server *Server) time.Duration {
	if server == nil {
		return 0
	}
	if a.server != server {
		*a = account{alone: a.alone, server: server, waited: map[string]time.Duration{}}
		if s, ok := (*server).(numbered); ok {
			a.pid = s.PID(ctx)
		}
	}
	if a.pid == 0 {
		return 0
	}
	most := time.Duration(0)
	threads := []string{filepath.Join("/proc", strconv.Itoa(a.pid))}
	if !a.alone {
		threads = threadsOf(a.pid)
	}
	for _, thread := range threads {
		now, ok := waitedFor(thread)
		if !ok {
			continue
		}
		if before, known := a.waited[thread]; known {
			most = max(most, now-before)
		}
		a.waited[thread] = now
	}
	return most
}

// threadsOf are the folders of a process's threads, and of its children's first
// ones: PostgreSQL serves each connection in a child.
func threadsOf(pid int) []string {
	own := filepath.Join("/proc", strconv.Itoa(pid), "task")
	tasks, _ := os.ReadDir(own) // none where the process has ended
	var out []string
	for _, t := range tasks {
		out = append(out, filepath.Join(own, t.Name()))
	}
	children, _ := os.ReadFile(filepath.Join(own, strconv.Itoa(pid), "children")) // not in every kernel
	for child := range strings.FieldsSeq(string(children)) {
		out = append(out, filepath.Join("/proc", child))
	}
	return out
}

// waitedFor reads for how long a thread has waited for a core in its life: the
// second number of three, in nanoseconds.
func waitedFor(thread string) (time.Duration, bool) {
	text, err := os.ReadFile(filepath.Join(thread, "schedstat"))
	if err != nil {
		return 0, false // the thread has ended, or the kernel keeps no account
	}
	var ran, waited, turns int64
	_, err = fmt.Sscan(string(text), &ran, &waited, &turns)
	return time.Duration(waited), err == nil
}

// pings asks a server again and again, on a connection of its own.
func pings(ctx context.Context, at Existing, tell func(from, to int64, lost time.Duration)) {
	c := at.own()
	defer func() { _ = c.Close() }() // nothing is left to be told
	usual := time.Duration(0)
	for last := Monotonic(); wait.For(ctx, pingEvery) == nil; {
		asked := Monotonic()
		err := c.Ping(ctx).Err()
		now := Monotonic()
		took := time.Duration(now - asked)
		switch {
		case !answered(err): // what is wrong with the server is found out elsewhere
			took = usual
		case usual == 0 || took < usual:
			usual = took
		}
		tell(last, now, took-usual)
		last = now
	}
}
