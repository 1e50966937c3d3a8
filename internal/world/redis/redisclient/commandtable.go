package redisclient

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
)

// tableGate makes callers wait on a channel while a cluster client loads its table of commands.
// go-redis sends COMMAND before its first command and holds a mutex until the reply. A second
// thread would wait for that mutex, which stops virtual time.
type tableGate struct {
	turn   chan struct{}
	loaded atomic.Bool
	// release ends the current turn.
	release atomic.Pointer[func()]
}

// wakeGap separates the instants at which waiting callers continue, so that their order is reproducible.
const wakeGap = 100 * time.Nanosecond

// hasTurn marks the context of a caller that has the turn, because a user's hook may send commands of its own.
type hasTurn struct{}

func newTableGate() *tableGate { return &tableGate{turn: make(chan struct{}, 1)} }

// run calls send, after any other caller has loaded the table or failed to.
func (g *tableGate) run(ctx context.Context, send func(context.Context) error) error {
	if g.loaded.Load() || ctx.Value(hasTurn{}) != nil {
		return send(ctx)
	}
	select {
	case g.turn <- struct{}{}:
	default:
		g.turn <- struct{}{} // like the mutex, it ignores the context
		time.Sleep(wakeGap)
	}
	release := sync.OnceFunc(func() { <-g.turn })
	defer release()
	g.release.Store(&release)
	if g.loaded.Load() {
		release()
	}
	return send(context.WithValue(ctx, hasTurn{}, true))
}

func (g *tableGate) open() {
	g.loaded.Store(true)
	if release := g.release.Load(); release != nil {
		(*release)()
	}
}

// DialHook implements [redis.Hook].
func (*tableGate) DialHook(next redis.DialHook) redis.DialHook { return next }

// ProcessHook implements [redis.Hook].
func (g *tableGate) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		err := g.run(ctx, func(ctx context.Context) error { return next(ctx, cmd) })
		if err == nil && !g.loaded.Load() { // this version of go-redis needs no table
			g.open()
		}
		return err
	}
}

// ProcessPipelineHook implements [redis.Hook]. A pipeline reads the table, but does not load it.
func (g *tableGate) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		_ = g.run(ctx, func(context.Context) error { return nil })
		return next(ctx, cmds)
	}
}

// tableWatcher is the hook of a node's client that opens the gate.
type tableWatcher struct{ *tableGate }

// ProcessHook implements [redis.Hook].
func (w tableWatcher) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		err := next(ctx, cmd)
		if err == nil && !w.loaded.Load() && cmd.Name() == "command" {
			w.open()
		}
		return err
	}
}

// ProcessPipelineHook implements [redis.Hook].
func (tableWatcher) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}
