package hosted

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/world/sim"
	"github.com/holdfast-io/holdfast/internal/world/virtual"
)

// children starts the processes of one lock. Runs are sequential in a process, so it serves one at a time.
type children struct {
	command Command

	mu sync.Mutex
	// originals are those of the current run, and users the lock objects that have taken one so far.
	originals []*virtual.Original
	users     []user
}

// user identifies a lock object, also when its client builds it again.
type user struct{ client, lock string }

// started has the suspended children that runs get copies of, by their commands, until this process exits. Each lock
// object of a run has its own, because copies of one would draw the same tokens from a generator that init has seeded.
var started = struct {
	sync.Mutex
	of map[string][]*virtual.Original
}{of: map[string][]*virtual.Original{}}

// prepare is [impl.Spec.Prepare].
func (c *children) prepare(ctx context.Context, locks int) error {
	if err := virtual.Available(); err != nil {
		return err
	}
	started.Lock()
	defer started.Unlock()
	key := fmt.Sprint(c.command)
	for i := range locks {
		if i < len(started.of[key]) && !started.of[key][i].Spent() {
			continue
		}
		var o *virtual.Original
		var err error
		bubble := sim.Bubble(func() { o, err = c.original(ctx, i) })
		if err = errors.Join(err, bubble); err != nil {
			return fmt.Errorf("this program did not start again as a client. Before it calls holdfast, "+
				"it must start no other program and reach no server: %w", err)
		}
		started.of[key] = slices.Replace(started.of[key], i, min(i+1, len(started.of[key])), o)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.originals, c.users = slices.Clone(started.of[key][:locks]), nil
	return nil
}

// original starts the nth child and suspends it when it is ready. It must be called inside a bubble.
func (c *children) original(ctx context.Context, nth int) (*virtual.Original, error) {
	epoch := time.Now() // the same in every bubble
	l := newLock(impl.Env{}, cluster.OutsideRun())
	program, err := c.program(l)
	if err != nil {
		return nil, err
	}
	program.SetClient(nth)
	program.Stopped = ctx.Err
	if l.process, err = program.Start(); err != nil {
		return nil, err
	}
	defer l.process.Close()
	// The call also loads the code of the messages, which each copy would do otherwise.
	if _, err := l.callWithin(virtual.StartupLead/2, request{Verb: hello, Env: &environment{}}); err != nil {
		return nil, err
	}
	return l.process.Keep(epoch, virtual.CopiesAreEnabled())
}

// runtimeSettings make a child repeat itself. A collection would change the order of its goroutines with the length
// of the program's path. Testcontainers, which package servers links, reads all processes of the machine in its init,
// unless it finds none in HOST_PROC.
var runtimeSettings = []string{"GOMAXPROCS=1", "GOGC=off", "GOMEMLIMIT=256MiB", "TZ=UTC", "HOST_PROC=/dev/null"}

// program returns the child of a lock.
func (c *children) program(l *lock) (virtual.Program, error) {
	self, err := os.Executable()
	return virtual.Program{
		Args: append([]string{self}, c.command.Args...), Dir: c.command.Dir,
		Env: slices.Concat(c.command.Env, runtimeSettings), OnlyEnv: true,
		Host: l.host, WallClock: l.env.WallClock, Slot: l.host.Slot(), Dial: dialerOf(l.env.Nodes),
		Line: l.receive, Ended: l.abort,
	}, err
}

// originalOf returns the child that a lock object is copied from, or nil if it must start afresh.
func (c *children) originalOf(env impl.Env) *virtual.Original {
	c.mu.Lock()
	defer c.mu.Unlock()
	u := user{env.Client, env.Name}
	if !slices.Contains(c.users, u) {
		c.users = append(c.users, u)
	}
	if i := slices.Index(c.users, u); i < len(c.originals) && !c.originals[i].Spent() {
		return c.originals[i]
	}
	return nil
}
