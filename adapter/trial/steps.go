package trial

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/impl"
)

// step is one thing to try. Without a vital one the others make no sense.
type step struct {
	what  string
	vital bool
	try   func() string
}

// steps in their order. Clients are counted from 0.
func (t *trial) steps() []step {
	all := []step{
		{"it starts, speaks the protocol and opens a lock", true, t.open},
		{"a free lock is taken", true, t.fill},
		{"a lock that somebody else holds is refused", true, t.refused},
	}
	if slices.Contains(t.spec.Abilities, impl.AbilityExtend) {
		all = append(all, step{"a lease is extended", false, t.extended})
	}
	all = append(all,
		step{"a lock is given back", false, t.givenBack},
		step{"what was given back is free", true, func() string { return t.free(1) }},
		step{"what was given back is not held", false, t.twice},
	)
	if t.file.Reentrant {
		all = append(all, step{"its holder takes the lock again", false, t.again})
	}
	if t.file.Readers {
		all = append(all, step{"readers share the lock", false, t.readers})
	}
	if !t.spec.Quorum { // one that asks several nodes knows when too few answered
		all = append(all, step{"a connection that breaks before the answer leaves a doubt", false, t.doubt})
	} else {
		all = append(all, step{"it asks more nodes than the first", false, t.several})
	}
	return append(all, step{"it goes on when its servers are back", false, t.back})
}

func (t *trial) free(client int) string {
	if _, err := t.take(client, 2*time.Second); err != nil {
		return instead(err, "nobody holds the lock: ok with a lease= is wanted")
	}
	return ""
}

// fill lets all clients but the second take the lock: one, or as many as it has permits.
func (t *trial) fill() string {
	wrong := t.free(0)
	for client := 2; client < len(t.locks) && wrong == ""; client++ {
		wrong = t.free(client)
	}
	return wrong
}

func (t *trial) again() string {
	if wrong := t.free(0); wrong != "" {
		return wrong
	}
	outer := t.held[0]
	defer func() { t.held[0] = outer; _ = t.release(0) }() // an earlier step was about that
	if _, err := t.take(0, time.Second); err != nil {
		return instead(err, "the file says reentrant: true; take that out if the lock does not promise it")
	}
	return t.givenBack()
}

func (t *trial) several() string {
	if !t.askedOthers.Load() {
		return "it has connected to one node only, and the file says quorum: true; take that out for a lock on one node"
	}
	return ""
}

func (t *trial) readers() string {
	ctx, cancel := context.WithTimeout(context.Background(), ttl/2)
	defer cancel()
	for _, lock := range t.locks {
		lease, err := lock.(impl.RWLock).AcquireRead(ctx) // the file says that it has readers
		if err != nil {
			return instead(err, "no writer holds the lock: ok to acquire-read is wanted")
		}
		defer func() { _ = lease.Release(ctx) }() // an earlier step was about that
	}
	return ""
}

func (t *trial) refused() string {
	const patience = time.Second
	took, err := t.take(1, patience)
	switch {
	case err == nil:
		return "it said ok, and the first client holds the lock: do both take the same lock, by the name that open gives?"
	case took >= patience+ttl/10:
		return fmt.Sprintf("no answer came within %v, for which the caller waits: hand the patience of acquire on to the library", patience)
	case !errors.Is(err, impl.ErrNotObtained):
		return instead(err, "somebody else holds the lock and nothing was taken: no is wanted, within the patience that acquire gives")
	}
	return ""
}

func (t *trial) extended() string {
	ctx, cancel := context.WithTimeout(context.Background(), ttl)
	defer cancel()
	lease := t.held[0].(impl.Extender) // the file names the ability
	if err := lease.Extend(ctx); err != nil {
		return instead(err, "the lease is good: ok is wanted")
	}
	return ""
}

func (t *trial) givenBack() string {
	if err := t.release(0); err != nil {
		return instead(err, "the client holds the lock: ok is wanted")
	}
	return ""
}

func (t *trial) twice() string {
	if err := t.release(1); err != nil {
		return instead(err, "the client holds the lock: ok is wanted")
	}
	if err := t.release(1); !errors.Is(err, impl.ErrNotHeld) && !t.spec.SilentRelease {
		return instead(err, "the lease was given back before, and the library should know: no is wanted, or silent_release: true in the file if its release tells nothing")
	}
	return ""
}

// doubt lets a request arrive at a server that dies before it answers.
func (t *trial) doubt() string {
	ctx, node := context.Background(), t.world.Nodes()[0]
	if err := t.world.Stall(ctx, node); err != nil {
		return err.Error()
	}
	dead := make(chan struct{})
	time.AfterFunc(time.Second, func() {
		defer close(dead)
		_ = t.world.Kill(ctx, node) // nobody else does
	})
	_, err := t.take(0, ttl)
	<-dead
	if err == nil {
		return "it said ok, and no server has answered"
	}
	if errors.Is(err, impl.ErrNotObtained) {
		return instead(err, "the request may have arrived, and nobody knows: unknown is wanted, unless the library itself says no")
	}
	return ""
}

// back restarts the server.
func (t *trial) back() string {
	ctx, node := context.Background(), t.world.Nodes()[0]
	if t.spec.Quorum {
		if err := t.world.Kill(ctx, node); err != nil {
			return err.Error()
		}
	}
	if err := t.world.Restart(ctx, node, cluster.Keep); err != nil {
		return err.Error()
	}
	time.Sleep(2 * ttl) // leases that nobody knows of are over
	for range 3 {
		if _, err := t.take(0, ttl); err == nil {
			return ""
		}
	}
	return "three times it did not get a lock that is free"
}
