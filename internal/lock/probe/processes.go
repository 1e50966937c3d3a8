package probe

import (
	"context"
	"errors"
	"strings"

	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/engine"
	"github.com/holdfast-io/holdfast/internal/engine/blame"
)

// needsProcesses ends the probing in the bubble. It continues the sentence of [Notice].
type needsProcesses string

func (why needsProcesses) Error() string { return string(why) }

// Notice returns the line that reports [impl.Spec.NeedsProcesses] to the user.
func Notice(why string) string {
	return "each client runs as a process in virtual time, because " + why
}

// contended are the scenarios in which the goroutines of one client meet at its mutexes.
var contended = []string{"threads-at-once", "partition-holder"}

// Probe returns what the lock can do, or why it cannot be tested. It chooses processes for a lock that the bubble
// cannot run in these runs. If it stalls in another one, the simulator repeats only that in processes.
func (p Prober) Probe() (Result, error) {
	found, err := p.probe()
	if !p.mayMove() {
		return found, err
	}
	why, mustMove := errors.AsType[needsProcesses](err)
	if err == nil {
		why = p.with(found).obstacle(found.Calm)
	}
	if why == "" {
		return found, err
	}
	p.Lock.NeedsProcesses = string(why)
	if inProcesses, err := p.probe(); err == nil || mustMove {
		return inProcesses, err
	}
	return found, nil // the bubble can do most of it
}

// mayMove reports whether the lock is in the bubble, and could be in processes.
func (p Prober) mayMove() bool { return p.Lock.CanUseProcesses() && p.Lock.NeedsProcesses == "" }

// with returns a prober of the lock as it has been found to be.
func (p Prober) with(found Result) Prober {
	p.Lock = found.Lock
	return p
}

// obstacle returns why a lock that has passed a run without faults is better off in processes, or "".
func (p Prober) obstacle(first engine.Result) needsProcesses {
	if again, _, err := p.observe(calm, modeNormal); err == nil && again.HistorySHA256 != first.HistorySHA256 {
		return "its runs do not repeat otherwise, as with select or math/rand/v2"
	}
	p.Job.Unchecked = true
	for _, scenario := range contended {
		_, _, err := p.observe(scenario, modeNormal)
		if why, ok := errors.AsType[needsProcesses](err); ok {
			return why
		}
	}
	return ""
}

// run executes a job. Its error is [needsProcesses] if the bubble could not do that.
func (p Prober) run(j archive.Job) (engine.Result, error) {
	res, err := p.Run(j)
	switch {
	case err != nil || !p.mayMove():
	case res.Processes != "":
		err = needsProcesses(res.Processes)
	case strings.Contains(res.Error, blame.SharedGoroutine): // it has ended its worker
		err = needsProcesses("the lock has a goroutine or a channel that outlives a run")
	}
	return res, err
}

// hasProcesses reports whether this machine can run the lock in processes.
func (p Prober) hasProcesses() bool {
	return p.Lock.CanUseProcesses() && p.Lock.Prepare(context.Background(), 0) == nil
}
