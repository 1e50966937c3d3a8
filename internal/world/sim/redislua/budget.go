package redislua

import (
	"context"
	"errors"
	"time"

	lua "github.com/yuin/gopher-lua"
)

// Script is a compiled script.
type Script struct {
	proto *lua.FunctionProto
	// long is set if it has a loop or a function, and so might not terminate.
	long bool
}

// maxSteps is the number of VM instructions that a script may execute, about a second's worth. A real
// server would run it forever and reply BUSY to other clients.
const maxSteps = 5_000_000

// Start must be called before a script runs, and [Library.Rest] after it.
func (lib *Library) Start(s *Script) {
	if s.long {
		lib.L.SetContext(&budget{steps: lib.steps, server: lib.server})
	}
}

// budget is a context that aborts a script after too many steps. The VM calls Done before each instruction.
type budget struct {
	steps  int
	server Server
}

var done = func() chan struct{} { c := make(chan struct{}); close(c); return c }()

// Done implements [context.Context].
func (b *budget) Done() <-chan struct{} {
	b.steps--
	if b.steps > 0 {
		return nil
	}
	return done
}

// Err implements [context.Context].
func (b *budget) Err() error {
	if b.steps > 0 {
		return nil
	}
	return errors.New(b.server.Cannot("a script that goes on and on"))
}

// Deadline implements [context.Context].
func (b *budget) Deadline() (time.Time, bool) { return time.Time{}, false }

// Value implements [context.Context].
func (b *budget) Value(any) any { return nil }

// AfterFunc keeps package context from starting a goroutine for each coroutine.
func (b *budget) AfterFunc(func()) (stop func() bool) { return func() bool { return true } }

var _ context.Context = (*budget)(nil)

// limitCoroutines makes coroutines share the script's step budget.
func (lib *Library) limitCoroutines() {
	t := lib.L.GetGlobal("coroutine").(*lua.LTable)
	for _, name := range []string{"create", "wrap"} {
		make := t.RawGetString(name).(*lua.LFunction).GFunction
		t.RawSetString(name, lib.function(name, func(c call) int {
			made := make(c.LState)
			thread, ok := c.Get(-1).(*lua.LState)
			if f, isFunction := c.Get(-1).(*lua.LFunction); isFunction {
				thread, ok = f.Upvalues[0].Value().(*lua.LState)
			}
			if left := c.Context(); ok && left != nil {
				thread.SetContext(left)
			}
			return made
		}))
	}
}
