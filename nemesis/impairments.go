package nemesis

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/holdfast-io/holdfast/core/cluster"
)

// impairments has what the active faults of a run ask of each target. A fault never changes a lasting
// state itself: it adds an impairment, and the world is given the change of the combination.
//
//	kill n1 (keep)   |-----------|
//	kill n1 (lose)         |-----------|
//	stall n1                  |--------------|
//	the world        kill              restart empty and stall, then unstall
type impairments struct {
	// mu is never held during a call to the world, which may record an event that triggers a fault.
	mu      sync.Mutex
	targets map[subject]*target
	// failover serializes the failovers of a real world.
	failover sync.Mutex
	// migrating is set while the lock's slot moves.
	migrating atomic.Bool
}

func newImpairments() *impairments { return &impairments{targets: map[subject]*target{}} }

// subject identifies a target: a server or a client by its name, or a link.
type subject struct {
	name string
	link cluster.Link
}

// target is a server, a client or a link on which faults have had impairments.
type target struct {
	subject
	active []*impairment // oldest first
	given  state         // what the world has been given
	// turn serializes the operations of a real world, which take time.
	turn sync.Mutex
}

func (c *impairments) target(of subject) *target {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.targets[of]
	if t == nil {
		t = &target{subject: of}
		c.targets[of] = t
	}
	return t
}

// stateOf returns what the world has been given for a target.
func (c *impairments) stateOf(of subject) state {
	t := c.target(of)
	c.mu.Lock()
	defer c.mu.Unlock()
	return t.given
}

// exited notes that a client has ended, whatever the cause.
func (c *impairments) exited(client string) {
	t := c.target(subject{name: client})
	c.mu.Lock()
	defer c.mu.Unlock()
	t.given.crashed = true
}

// withImpairments returns the scene with impairments of its own if no driver has made it.
func (s Scene) withImpairments() Scene {
	if s.impairments == nil {
		s.impairments = newImpairments()
	}
	return s
}

// exclusively locks mu in a real world, and returns the function that unlocks it. In virtual time an
// operation is instantaneous, and can be interrupted only by a fault that it triggers on the same
// goroutine, which must not wait for it.
func (s Scene) exclusively(mu *sync.Mutex) (unlock func()) {
	if !s.Cluster.World().Real() {
		return func() {}
	}
	mu.Lock()
	return mu.Unlock
}

// inspect returns the state of a server or a client, which no other fault changes until done is called.
func (s Scene) inspect(name string) (now state, done func()) {
	c := s.withImpairments().impairments
	done = s.exclusively(&c.target(subject{name: name}).turn)
	return c.stateOf(subject{name: name}), done
}

// stateOf returns the current state of a server or a client.
func (s Scene) stateOf(name string) state {
	now, done := s.inspect(name)
	done()
	return now
}

// healFunc ends a fault, or a part of one.
type healFunc = func(context.Context) error

// impair adds an impairment on a target. If the world refuses the change, the impairment is withdrawn.
func (s Scene) impair(ctx context.Context, on subject, asked impairment) (healFunc, error) {
	s = s.withImpairments()
	t, mine := s.impairments.target(on), &asked
	release := func(ctx context.Context) error {
		return s.update(ctx, t, func() {
			t.active = slices.DeleteFunc(t.active, func(c *impairment) bool { return c == mine })
		})
	}
	if err := s.update(ctx, t, func() { t.active = append(t.active, mine) }); err != nil {
		return nil, afterUndo(err, release(ctx))
	}
	return release, nil
}

// impairAll adds the same impairment on every target, or on none.
func (s Scene) impairAll(ctx context.Context, on []subject, asked impairment) (healFunc, error) {
	var releases []healFunc
	heal := func(ctx context.Context) error {
		var errs []error
		for _, release := range releases {
			errs = append(errs, release(ctx))
		}
		return errors.Join(errs...)
	}
	for _, one := range on {
		release, err := s.impair(ctx, one, asked)
		if err != nil {
			return nil, afterUndo(err, heal(ctx))
		}
		releases = append(releases, release)
	}
	return heal, nil
}

// afterUndo returns the error of an injection whose partial effect was undone. If undoing failed, the
// fault has had an effect, and must not count as skipped.
func afterUndo(err, undoErr error) error {
	if undoErr == nil {
		return err
	}
	return errors.Join(unskippable(err), unskippable(undoErr))
}

// unskippable returns err in a form that does not match [cluster.ErrImpossible], for a fault that has had an effect.
func unskippable(err error) error {
	if errors.Is(err, cluster.ErrImpossible) {
		return errors.New(err.Error())
	}
	return err
}

// update edits the impairments on a target, and changes the world until it has their combination.
func (s Scene) update(ctx context.Context, t *target, edit func()) error {
	defer s.exclusively(&t.turn)()
	mu := &s.impairments.mu
	mu.Lock()
	defer mu.Unlock()
	edit()
	for {
		before := t.given
		apply := t.nextChange()
		if apply == nil {
			return nil
		}
		mu.Unlock()
		err := apply(ctx, s)
		mu.Lock()
		if err != nil {
			before.delay = t.given.delay // setting a delay again is harmless, so a failed one is reset too
			t.given = before
			return err
		}
	}
}
