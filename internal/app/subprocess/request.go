package subprocess

import (
	"errors"
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/adapter/virtual"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
)

// Request is a shell command that sends requests to a replica. It starts afresh every time.
type Request struct{ program *Program }

// NewRequest returns the actor of such a command.
func NewRequest(text string, hooks *Hooks) Request {
	return Request{&Program{args: []string{"/bin/sh", "-c", text}, hooks: hooks}}
}

// Prepare implements [runner.Actor].
func (Request) Prepare(int, runner.Origin, *runner.Setting) {}

// Start implements [runner.Actor].
func (r Request) Start(c *runner.Client) runner.Instance {
	v, i := r.program.attach(c, func(err error) {
		if exit, ok := errors.AsType[*virtual.ExitError](err); !ok {
			err = fmt.Errorf("the request: %w", err)
		} else if exit.Bypassed && exit.Status != 0 {
			err = errors.New("the request runs a program without the preload library, which cannot reach the server: " +
				`keep LD_PRELOAD in its environment, and of the go command's verbs use only "run"`)
		}
		reportEnd(c, err)
	})
	v.Env = append(v.Env, fmt.Sprint(portVariable, "=", c.Port()))
	v.Env = append(v.Env, withoutProxies...)
	v.Env = append(v.Env, fmt.Sprint(workerVariable, "=", c.Arrival()))
	v.Slot = c.Slot()
	v.Seed += int64(4*plan.MaxWorkers + c.Arrival() - c.Worker) // other random numbers than any replica's
	setClocks(&v, time.Now().Truncate(time.Microsecond), c.ClockOffset)
	return i.start(v)
}
