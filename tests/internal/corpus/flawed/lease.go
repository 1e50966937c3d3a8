package flawed

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/core/wait"
	"github.com/holdfast-io/holdfast/impl"
)

type lease struct {
	*lock
	token string
	fence uint64
	start time.Time

	mu  sync.Mutex
	end time.Time

	// stop ends the renewer of a lease that has one, and waits for it.
	stop func()
}

// The leases that have an ability.
type (
	fenced      struct{ *lease }
	extended    struct{ *lease }
	extendedFor struct{ *lease }
	timed       struct{ extended }
	notifying   struct {
		*lease
		lost <-chan struct{}
	}
)

func (h fenced) Fence() uint64 { return h.fence }

func (h extended) Extend(ctx context.Context) error { return h.extend(ctx, h.env.TTL) }

func (h extendedFor) ExtendFor(ctx context.Context, ttl time.Duration) error {
	if ttl < time.Millisecond && h.flaw != ExtendsByAnything {
		return errors.New("an extension must last a millisecond")
	}
	return h.extend(ctx, ttl)
}

func (h timed) Until() time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.flaw == EndNeverSet {
		return h.start
	}
	return h.end
}

func (h notifying) Lost() <-chan struct{} { return h.lost }

// begin starts the renewer if there is one, and returns the lease with the abilities of its design.
func (h *lease) begin(caller context.Context) impl.Lease {
	switch {
	case h.Ability == impl.AbilityFence:
		return fenced{h}
	case h.Until:
		return timed{extended{h}}
	case h.Ability == impl.AbilityExtend:
		return extended{h}
	case h.Ability == impl.AbilityExtendFor:
		return extendedFor{h}
	case h.Ability != impl.AbilityRenews || h.flaw == NeverRenews:
		return h
	}
	parent := h.env.Context
	if h.flaw == RenewsInCallersContext {
		parent = caller
	}
	ctx, cancel := context.WithCancel(parent)
	lost, done := make(chan struct{}), make(chan struct{})
	notify := sync.OnceFunc(func() {
		if h.flaw != NeverNotifies {
			close(lost)
		}
	})
	timer := time.AfterFunc(time.Until(h.end), func() {
		if h.flaw != NoTimer {
			notify()
		}
	})
	h.stop = func() { cancel(); <-done; timer.Stop() }
	h.background.Go(func() {
		defer close(done)
		h.renew(ctx, timer, notify)
	})
	if h.Silent {
		return h
	}
	return notifying{h, lost}
}

// renew extends the lease, and moves the timer with its end, until a renewal is refused.
func (h *lease) renew(ctx context.Context, timer *time.Timer, notify func()) {
	interval := h.env.TTL / 3
	if h.flaw == RenewsAtExpiry {
		interval = h.env.TTL
	}
	for wait.For(ctx, interval) == nil {
		switch err := h.extend(ctx, h.env.TTL); {
		case err == nil:
			timer.Reset(time.Until(h.end))
		case errors.Is(err, impl.ErrNotHeld):
			notify()
			return
		}
	}
}

func (h *lease) extend(ctx context.Context, ttl time.Duration) error {
	source, keys, needed := ifMine+setExpiry, h.keys[:1], h.majority()
	switch h.flaw {
	case ScriptExtendsAny:
		source = setExpiry
	case ExtendsOtherKey:
		keys = h.keys[1:]
	case ExtendNeedsAllNodes:
		needed = len(h.nodes)
	}
	if h.Recreates {
		source = `if redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) then return 1 end ` + source
	}
	start := time.Now()
	n, err := h.ask(ctx, script(source, keys, h.token, ttl), needed)
	if err != nil && h.flaw == FailedExtendDeletes {
		h.undo(h.token)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if n > 0 && h.flaw != EndNeverAdvances {
		h.end = start.Add(h.validity())
	}
	return resultOf(n, err)
}

func resultOf(n int64, err error) error {
	if n == 0 && err == nil {
		return impl.ErrNotHeld
	}
	return err
}

func (h *lease) Release(ctx context.Context) error {
	if h.stop != nil {
		h.stop()
	}
	if h.flaw != ReleasesInCallersContext {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), h.env.TTL/2)
		defer cancel()
	}
	if h.ReadsFirst && errors.Is(h.nodes[0].Get(ctx, h.keys[0]).Err(), redis.Nil) {
		if h.flaw == ReleaseReadsNull {
			return errors.New("unknown AttributeError: 'NoneType' object has no attribute 'decode'")
		}
		return impl.ErrNotHeld
	}
	if h.flaw == ReleasesOneNode {
		return resultOf(h.drop()(ctx, h.nodes[0]))
	}
	n, err := h.ask(ctx, h.drop(), h.majority())
	if err != nil && h.flaw == ReleaseHidesError {
		return nil
	}
	return resultOf(n, err)
}

// drop returns the request that releases the lease.
func (h *lease) drop() request {
	source, keys, rest := ifMine+deleteKey, h.keys[:1], time.Until(h.start.Add(h.MinHold))
	switch {
	case h.Subscribes:
		source = ifMine + `redis.call("PUBLISH", KEYS[1], "free") ` + deleteKey
	case h.flaw == ConditionMatchesAny:
		return func(ctx context.Context, node redis.UniversalClient) (int64, error) {
			return node.Do(ctx, "DELEX", h.keys[0], "IFNE", "").Int64()
		}
	case h.flaw == TokenInASet:
		source = `return redis.call("SREM", KEYS[1], ARGV[1])`
	case h.flaw == ScriptDeletesAny:
		source = deleteKey
	case h.flaw == ReleaseScriptFails:
		source = ifMine + `return redis.call("DEL")`
	case h.flaw == ReleasesOtherKey:
		keys = h.keys[1:]
	case h.flaw == ReleaseCrossesSlots:
		keys = []string{h.keys[0], "freed:" + h.env.Name + ":last"}
	case h.countsHolds():
		const leave = `if tonumber(redis.call("GET", KEYS[2]) or 1) > 1 then return redis.call("DECR", KEYS[2]) end `
		source, keys = ifMine+leave+`return redis.call("DEL", KEYS[1], KEYS[2])`, h.keys
	case rest > 0 && h.flaw != DeletesInMinHold:
		source, rest = ifMine+setExpiry, rest+time.Millisecond
	}
	return script(source, keys, h.token, rest)
}
