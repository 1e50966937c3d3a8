package adapter

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/adapter/protocol"
)

// program is a running adapter. Its handlers for output and exit are set when it is started.
type program interface {
	Send(line string)
	Close()
}

// lock is one client's lock behind an adapter.
type lock struct {
	file    *File
	env     impl.Env
	host    *cluster.Host
	program program
	over    chan struct{} // closed when the adapter has failed or been closed

	mu      sync.Mutex
	number  int
	pending []*pendingCall // in the order in which they were sent
	// turns has a semaphore for each thread, held from a call to its answer, even if the caller gives up.
	turns   map[int]chan struct{}
	lost    map[string]*loss // by the adapter's name of a lease; see [lock.watchLoss]
	failure error

	// The last lines of output, and their number since the last call; see [lock.echo].
	recent []string
	echoed atomic.Int64

	stacks stacks
	// dialed has the simulated networks to which the adapter has connected.
	dialed sync.Map
}

// Timeouts of the first two calls. A library may connect immediately, and nodes may be down.
const (
	helloLimit = 30 * time.Second
	openLimit  = time.Minute
)

// build starts the adapter and opens the lock.
func (f *File) build(env impl.Env) (impl.Lock, error) {
	if err := env.CheckNodes(); err != nil {
		return nil, err
	}
	l := f.newLock(env, cluster.HostOf(env.Context))
	addresses, greeted, err := l.start()
	if err != nil {
		return nil, f.secrets.Error(err) // it quotes the command
	}
	if !greeted {
		err = l.hello()
	}
	if err == nil {
		err = l.open(addresses)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("the adapter of %s: %w", f.name, err), l.Close())
	}
	if f.Readers {
		return shared{l}, nil
	}
	return l, nil
}

func (f *File) newLock(env impl.Env, host *cluster.Host) *lock {
	return &lock{file: f, env: env, host: host, turns: map[int]chan struct{}{}, over: make(chan struct{}), lost: map[string]*loss{}}
}

// shared is a read/write lock.
type shared struct{ *lock }

// AcquireRead implements [impl.RWLock].
func (s shared) AcquireRead(ctx context.Context) (impl.Lease, error) {
	return s.acquire(ctx, protocol.AcquireRead)
}

// AcquireWrite implements [impl.RWLock].
func (s shared) AcquireWrite(ctx context.Context) (impl.Lease, error) { return s.Acquire(ctx) }

func (l *lock) hello() error {
	ctx, cancel := context.WithTimeout(context.Background(), helloLimit)
	defer cancel()
	_, err := l.ask(ctx, mainThread, protocol.Hello, fmt.Sprint(protocol.Version))
	if errors.Is(err, impl.ErrUnanswered) && l.host.Virtual() {
		return fmt.Errorf("%w; if the command is a launcher such as npx or a script, start the adapter directly or with exec", err)
	}
	return err
}

func (l *lock) open(addresses []string) error {
	ctx, cancel := context.WithTimeout(context.Background(), openLimit)
	defer cancel()
	a, err := l.ask(ctx, mainThread, protocol.Open, append([]string{l.env.Name, protocol.Milliseconds(l.env.TTL)}, addresses...)...)
	if err == nil && a.Word != protocol.OK {
		err = fmt.Errorf("%w: %s %s", impl.ErrNotOpened, a.Word, a.Text)
	}
	return err
}

// Close implements io.Closer.
func (l *lock) Close() error {
	l.end(errClosed) // first, so that the program's exit is not reported as a failure
	l.program.Close()
	return nil
}

var errClosed = errors.New("the adapter was closed")

// end marks the adapter as unusable and wakes all waiting calls. It reports whether it was the first
// to do so.
func (l *lock) end(why error) (first bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.failure != nil {
		return false
	}
	l.failure = why
	close(l.over)
	return true
}

// abort ends the run because the adapter exited or violated the protocol. The lock is not blamed.
func (l *lock) abort(why error) {
	if l.end(why) && l.host != nil {
		l.host.Lost(&cluster.Lost{What: fmt.Sprintf("the adapter of %s failed for client %s", l.file.name, l.env.Client), Err: why})
	}
}

// echo passes a line of output to the listener. It is redacted together with the lines before
// it, because a logged AUTH command spans several. That is too slow for a flood of output.
func (l *lock) echo(line string) {
	const context, maxPerCall = 6, 100
	if l.file.Said == nil {
		return
	}
	text := "..."
	if l.echoed.Add(1) <= maxPerCall {
		l.recent = append(l.recent[max(0, len(l.recent)-context):], line)
		text = l.file.secrets.Redact(strings.Join(l.recent, "\n"))
	}
	l.file.Said(l.env.Client, "< "+text[strings.LastIndexByte(text, '\n')+1:])
}

// result converts an answer to the error for the lock's caller. The answer "no" becomes refused.
func (l *lock) result(verb protocol.Verb, a protocol.Answer, err error, refused *impl.Error) error {
	op := string(verb)
	switch {
	case errors.Is(err, errBusy):
		return impl.ErrUnreachable.With(op, "", l.env.Name, err)
	case err != nil:
		return impl.ErrUnknownOutcome.With(op, "", l.env.Name, err)
	case a.Word == protocol.OK:
		return nil
	case a.Word == protocol.No && a.Text == "":
		return refused.With(op, "", l.env.Name, nil)
	case a.Word == protocol.No:
		return refused.With(op, "", l.env.Name, errors.New(a.Text))
	case a.Word == protocol.Unsupported && verb == protocol.Acquire && l.file.usesThreads():
		l.abort(fmt.Errorf("it does not support calls on threads, but %s.yaml declares threads or cancel: use the holdfast package of its language", l.file.name))
	case a.Word == protocol.Unsupported && (verb == protocol.Acquire || verb == protocol.Release):
		l.abort(fmt.Errorf("it does not support %s, which every lock needs", verb))
	case a.Word == protocol.Unsupported:
		l.abort(fmt.Errorf("it does not support %s, but %s.yaml declares that it does", verb, l.file.name))
	}
	return impl.ErrUnknownOutcome.With(op, "", l.env.Name, errors.New(strings.TrimSpace(string(a.Word)+" "+a.Text)))
}

// Acquire implements [impl.Lock]. The library waits for as long as the caller does.
func (l *lock) Acquire(ctx context.Context) (impl.Lease, error) {
	return l.acquire(ctx, protocol.Acquire)
}

func (l *lock) acquire(ctx context.Context, verb protocol.Verb) (impl.Lease, error) {
	asked, timeout := time.Now(), l.env.TTL
	if at, ok := ctx.Deadline(); ok {
		timeout = max(0, time.Until(at))
	}
	thread := l.threadOf(ctx)
	a, err := l.ask(ctx, thread, verb, protocol.Milliseconds(timeout))
	if err := l.result(verb, a, err, impl.ErrNotObtained); err != nil {
		return nil, err
	}
	for _, has := range []struct {
		ability, field string
		there          bool
	}{{impl.AbilityFence, "fence", a.HasFence}, {impl.AbilityUntil, "valid", a.HasValid}} {
		if slices.Contains(l.file.Abilities, has.ability) && !has.there {
			err := fmt.Errorf("%s.yaml declares the ability %s, but the answer to acquire has no %s=", l.file.name, has.ability, has.field)
			l.abort(err)
			return nil, impl.ErrUnknownOutcome.With(string(protocol.Acquire), "", l.env.Name, err)
		}
	}
	return l.newGrant(a, thread, asked).lease(l.file.Abilities), nil
}

// newGrant returns the acquisition that an answer describes.
func (l *lock) newGrant(a protocol.Answer, thread int, asked time.Time) *grant {
	g := &grant{lock: l, thread: thread, name: a.Lease, fence: a.Fence, until: asked.Add(a.Valid)}
	l.mu.Lock()
	defer l.mu.Unlock()
	if lost := l.lost[a.Lease]; lost != nil { // another thread may have released a lease of the same name
		g.lost = lost.done
	}
	return g
}
