package adapter

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/adapter/protocol"
	"github.com/holdfast-io/holdfast/internal/lock/optional"
	"github.com/holdfast-io/holdfast/internal/world/sim"
	"github.com/holdfast-io/holdfast/internal/world/virtual"
)

const (
	warmUpName = "warm-up"
	warmUpTTL  = 2 * time.Second
	// The number of locks that a warm-up opens, and of acquires on each.
	warmUpLocks, warmUpLeases = 4, 10
)

// Original starts the adapter for the nth lock of a run and sends it hello. The process is
// independent of any run, so that every run starts from the same state. It must be closed.
//
// A static or Go program that fails in virtual time gets a second start in real time. It may be a launcher,
// such as a version manager, that waits for helpers before it executes the adapter.
func (f *File) Original(ctx context.Context, nth int) (*virtual.Original, error) {
	o, err := f.warmOriginal(ctx, nth)
	if err == nil || f.isLauncher || !f.MayBeLauncher() {
		return o, err
	}
	f.isLauncher = true
	if o, asLauncher := f.warmOriginal(ctx, nth); asLauncher == nil {
		return o, nil
	}
	f.isLauncher = false
	return nil, err
}

// MayBeLauncher reports whether only [File.Original] can find out how the command must be started.
func (f *File) MayBeLauncher() bool {
	return (&virtual.Program{Args: f.arguments(), Dir: f.dir}).IsGuest()
}

func (f *File) warmOriginal(ctx context.Context, nth int) (o *virtual.Original, err error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	bubble := sim.Bubble(func() { o, err = f.original(ctx, nth, f.WarmUp && f.Store == "") }) // a warm-up has only Redis
	if (errors.Is(err, errKeepsAddress) || errors.Is(err, errHangs)) && bubble == nil {
		bubble = sim.Bubble(func() { o, err = f.original(ctx, nth, false) })
	}
	return o, errors.Join(err, bubble)
}

// errKeepsAddress means that an adapter cannot be warmed up, because it has one client for all its
// locks. That client would keep the addresses or the connections of the warm-up.
var errKeepsAddress = errors.New("the adapter does not use the addresses of each open call")

// errHangs means that the lock stopped answering during the warm-up. That is for runs to judge.
var errHangs = errors.New("the lock hangs")

// World returns the smallest simulated world in which the lock can run, if it has no topology; see
// [File.Deploy].
func (f *File) World(clients int) (*sim.World, error) {
	if f.Quorum {
		return sim.New(sim.Config{Topology: cluster.Independent, Nodes: 3, Clients: clients, Seed: 1})
	}
	return sim.New(sim.Config{Topology: cluster.Single, Nodes: 1, Clients: clients, Seed: 1})
}

func (f *File) original(ctx context.Context, nth int, warmUp bool) (*virtual.Original, error) {
	epoch := time.Now() // the same in every bubble
	world, warmUp, err := f.startupWorld(warmUp)
	if err != nil {
		return nil, err
	}
	defer time.Sleep(warmUpTTL) // let background goroutines exit
	defer world.Close()
	client := world.Clients()[0]
	l := f.lockOutsideRun(client)
	nodes := world.Endpoints(client)
	program := l.inVirtualTime(nodes, warmUpNetwork, lastWarmUpNetwork, runNetwork)
	program.SetClient(nth)
	program.Stopped = ctx.Err
	if f.inContainers {
		program.Env = append(program.Env, containerEnvironment(nth)...)
	}
	p, err := program.Start()
	if err != nil {
		return nil, f.secrets.Error(err)
	}
	l.program = p
	defer l.Close()
	if err := l.hello(); err != nil {
		return nil, err
	}
	for i := 0; warmUp && i < warmUpLocks; i++ {
		network := warmUpNetwork
		if i == warmUpLocks-1 {
			network = lastWarmUpNetwork
		}
		if err := l.warmUp(addressesIn(network, len(f.entryPoints(nodes)))); errors.Is(err, impl.ErrUnanswered) {
			return nil, errHangs
		} else if err != nil && i > 0 {
			return nil, fmt.Errorf("during warm-up, after it had closed a lock that was held "+
				"(close must stop the timers and threads of its leases): %w", err)
		} else if err != nil {
			return nil, fmt.Errorf("during warm-up: %w", err)
		}
		if _, ok := l.dialed.Load(network); !ok {
			return nil, errKeepsAddress
		}
	}
	time.Sleep(warmUpTTL) // let the adapter become idle
	return p.Keep(epoch, virtual.CopiesAreEnabled())
}

// warmUp exercises every call so that its code is loaded and compiled, and ignores the lock's answers.
// It keeps the last lease, so that the next lock exercises waiting.
func (l *lock) warmUp(addresses []string) error {
	if err := l.open(addresses); err != nil {
		return err
	}
	for i := range warmUpLeases {
		verb := protocol.Acquire
		if l.file.Readers && i%2 == 0 {
			verb = protocol.AcquireRead
		}
		ctx, cancel := context.WithTimeout(context.Background(), 2*warmUpTTL)
		lease, err := l.acquire(ctx, verb)
		if e, ok := optional.As[impl.Extender](lease); ok {
			_ = e.Extend(ctx)
		}
		if i == 0 {
			time.Sleep(warmUpTTL / 2) // it may be renewed
		}
		if err == nil && i < warmUpLeases-1 {
			_ = lease.Release(ctx)
		}
		cancel()
		if err != nil {
			break
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), openLimit)
	defer cancel()
	a, err := l.ask(ctx, mainThread, protocol.Close)
	if err == nil && a.Word != protocol.OK {
		err = fmt.Errorf("it failed to close the lock: %s %s", a.Word, a.Text)
	}
	return err
}
