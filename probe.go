package holdfast

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/impl"
)

// found is what a calm run shows of a lock and its leases.
type found struct {
	// Unbuilt is why there was no lock.
	Unbuilt string `json:"unbuilt,omitempty"`
	// Granted says that a lease was had, and Refused why the last one was not.
	Granted   bool      `json:"granted"`
	Refused   string    `json:"refused,omitempty"`
	Abilities []string  `json:"abilities,omitempty"`
	Kind      impl.Kind `json:"kind,omitempty"`
	Permits   int       `json:"permits,omitempty"`
	// WallClock says that the lock has read that of its environment.
	WallClock bool `json:"wall_clock,omitempty"`
	// Sessions says that it has asked for the ID of a connection.
	Sessions bool `json:"sessions,omitempty"`
	// NoLease says that an acquire returned neither a lease nor an error.
	NoLease bool `json:"no_lease,omitempty"`
	// Tied says that a lease was over as soon as the context of its Acquire was.
	Tied bool `json:"tied,omitempty"`
}

// in adds it to what is said of the lock.
func (f found) in(s impl.Spec) impl.Spec {
	s.Kind, s.Permits, s.WallClock, s.Sessions = f.Kind, f.Permits, f.WallClock, f.Sessions
	for _, a := range f.Abilities {
		if !slices.Contains(s.Abilities, a) {
			s.Abilities = append(slices.Clip(s.Abilities), a)
		}
	}
	return s
}

// foundFile is where a child leaves it.
const foundFile = "lock.json"

func writeFound(path string, f found) {
	text, err := json.Marshal(f)
	if err == nil {
		err = os.WriteFile(path, text, 0o600)
	}
	if err != nil { // the parent will miss it
		_, _ = os.Stderr.WriteString("holdfast: " + err.Error() + "\n")
	}
}

func readFound(path string) (f found, err error) {
	text, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(text, &f)
	}
	return f, err
}

// probe finds out in a calm run what a lock and its leases can do.
type probe struct {
	mu sync.Mutex
	found
	// lasting lets the contexts of calls live on after them.
	lasting bool
	// changed is told of all that is new; it may be nil.
	changed func(found)
}

// learn notes something.
func (p *probe) learn(what func(*found)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	what(&p.found)
	if p.changed != nil {
		p.changed(p.found)
	}
}

// wrap puts the probe between the harness and the locks that are built.
func (p *probe) wrap(build func(Env) (Lock, error)) impl.New {
	return func(env Env) (Lock, error) {
		read, note := env.WallClock, sync.OnceFunc(func() { p.learn(func(f *found) { f.WallClock = true }) })
		env.Clock = func() time.Time { note(); return read() }
		env.Nodes = overheard(env.Nodes, sync.OnceFunc(func() { p.learn(func(f *found) { f.Sessions = true }) }))
		lock, err := build(env)
		if err == nil && lock == nil {
			err = errors.New("the function returned neither a lock nor an error")
		}
		if err != nil {
			p.learn(func(f *found) { f.Unbuilt = err.Error() })
			return nil, err
		}
		p.learn(func(f *found) {
			switch l := lock.(type) {
			case impl.RWLock:
				f.Kind = impl.KindRW
			case impl.Semaphore:
				f.Kind, f.Permits = impl.KindSemaphore, l.Permits()
			}
		})
		return &probed{lock: lock, probe: p}, nil
	}
}

// probed is a lock whose leases are looked at.
type probed struct {
	lock  Lock
	probe *probe
}

func (l *probed) Acquire(ctx context.Context) (Lease, error) {
	p := l.probe
	if p.lasting {
		ctx = context.WithoutCancel(ctx)
	}
	lease, err := l.lock.Acquire(ctx)
	if lease == nil && err == nil {
		p.learn(func(f *found) { f.NoLease = true })
		return nil, impl.ErrNoLease
	}
	p.mu.Lock()
	known := p.Granted
	p.mu.Unlock()
	switch {
	case known:
	case err != nil:
		p.learn(func(f *found) { f.Refused = err.Error() })
	default:
		p.learn(func(f *found) { f.Granted, f.Abilities = true, abilities(lease) })
		if l, ok := lease.(impl.LossNotifier); ok && !p.lasting {
			go p.outlives(ctx, l.Lost())
		}
	}
	return lease, err
}

// atOnce is what a lease that ends with a context may take to say so. Nobody gives a
// lock back so soon.
const atOnce = time.Millisecond

// outlives looks whether a lease is still there when the context is over with which it
// was had, as it is when Acquire has returned.
func (p *probe) outlives(ctx context.Context, lost <-chan struct{}) {
	<-ctx.Done()
	timer := time.NewTimer(atOnce)
	defer timer.Stop()
	select {
	case <-lost:
		p.learn(func(f *found) { f.Tied = true })
	case <-timer.C:
	}
}

func (l *probed) Close() error {
	if c, ok := l.lock.(io.Closer); ok {
		return c.Close()
	}
	return nil
}

// abilities are the methods that a lease has beyond Release.
func abilities(l Lease) []string {
	var all []string
	if _, ok := l.(impl.Fencer); ok {
		all = append(all, impl.AbilityFence)
	}
	if _, ok := l.(impl.Extender); ok {
		all = append(all, impl.AbilityExtend)
		if _, ok := l.(impl.ExtenderFor); ok {
			all = append(all, impl.AbilityExtendFor)
		}
	}
	if _, ok := l.(impl.Validity); ok {
		all = append(all, impl.AbilityUntil)
	}
	if _, ok := l.(impl.LossNotifier); ok {
		all = append(all, impl.AbilityLost)
	}
	return all
}
