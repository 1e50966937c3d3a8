package app

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// brokenCheck matches the output of a check that failed before it could judge anything.
var brokenCheck = regexp.MustCompile(`(?m)^[\w.]*(ModuleNotFound|Import|Syntax|Indentation|Name|Reference|NoClassDefFound)Error\b|Cannot find module|can't open file|Could not find or load main class`)

// outputFile is the file in the run's directory in which the check finds what the workers printed.
// responsesFile has only what the request commands of a service printed.
const outputFile, responsesFile = "output", "responses"

// checkInvariant sets Broken, and what the run shows about the invariant itself.
func (r *run) checkInvariant() error {
	r.checkOnce()
	if r.Broken != "" || r.app.Check == nil || r.Unknown != "" {
		return nil
	}
	if err := r.writeOutput(); err != nil || r.Unknown != "" {
		return err
	}
	before := len(r.Accesses)
	c, status := r.command(r.app.Check)
	_, inProcess := r.app.Check.(Func) // it may read variables
	r.Blind = !inProcess && c.Requests() == 0 && !c.examined
	r.readOutput, r.checkedWork = c.readOutput, c.readOutput || c.usedRedis && r.concernsWork(before)
	const notExecutable, notFound = 126, 127
	message, verbatim := excerpt(c.output), excerpt(c.verbatim)
	switch {
	case r.Unknown != "" || status == 0:
	case status == notExecutable || status == notFound || brokenCheck.MatchString(verbatim):
		return fmt.Errorf("the check could not run (exit status %d): %s", status, oneLine(message))
	case wasKilled(status, verbatim):
		reason := fmt.Sprintf("the check was killed by signal %d (exit status %d), so it judged nothing", status-signalStatus, status)
		r.Unknown = strings.TrimSuffix(reason+": "+oneLine(message), ": ")
	case message == "":
		r.Broken = fmt.Sprintf("the check exits with status %d", status)
	default:
		r.Broken, r.Verbatim = message, verbatim
	}
	c.mark(strings.Join(c.output, "\n"))
	return nil
}

// signalStatus is what a shell adds to the number of the signal that has ended a command.
const signalStatus = 128

// wasKilled reports whether a signal has ended a check before its verdict. An assertion in C
// gives its verdict with SIGABRT.
func wasKilled(status int, output string) bool {
	const sigabrt, lastSignal = 6, 31
	signal := status - signalStatus
	return signal >= 1 && signal <= lastSignal && (signal != sigabrt || !strings.Contains(output, "Assertion"))
}

func (r *run) writeOutput() error {
	if r.app.Dir == "" {
		return nil
	}
	err := r.writeLines(outputFile, r.printed)
	if err == nil && r.Served {
		err = r.writeLines(responsesFile, slices.DeleteFunc(slices.Clone(r.printed), func(l printed) bool { return l.client.isWorker() }))
	}
	return err
}

func (r *run) writeLines(name string, lines []printed) error {
	path := filepath.Join(r.app.Dir, name)
	if _, err := os.Lstat(path); err == nil {
		r.Unknown = "the setup or the program has created $HOLDFAST_DIR/" + name + ", where the check finds what the workers printed. Use another name"
		return nil
	}
	var output strings.Builder
	for _, l := range lines {
		output.WriteString(l.text + "\n")
	}
	return os.WriteFile(path, []byte(output.String()), 0o600)
}

// concernsWork reports whether the accesses from an index on, which are the check's, include a key
// that a worker has written. A check without any may have listed the keys.
func (r *run) concernsWork(from int) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	written := map[keyID]bool{}
	for _, a := range r.Accesses[:from] {
		written[a.id()] = written[a.id()] || a.Event >= 0 && !readOnly.MatchString(a.Cmd)
	}
	return from == len(r.Accesses) || slices.ContainsFunc(r.Accesses[from:], func(a Access) bool { return written[a.id()] })
}

// didWork reports whether the workers did anything that the invariant could see, apart from
// locking. setupData identifies the files that the setup left.
func (r *run) didWork(setupData string) bool {
	// A Go function may change variables.
	if r.InProcess || r.checkedWork || r.data != setupData || r.app.Once != nil && !r.Unmatched {
		return true
	}
	l := findLocks(&r.Trace, &r.setting.Profile)
	for i, e := range r.Events {
		if e.At >= 0 && (e.Kind == wire.HTTP || e.Kind != Output && l.isWork(&r.Trace, i)) {
			return true
		}
	}
	return false
}

// probeStuckLock starts one more worker an hour later if a lock without an expiry was left
// behind. Some locks keep their expiry in the value, so only a refusal proves that it is stuck.
func (r *run) probeStuckLock() {
	if r.Unknown != "" || leftBehind(&r.Trace, &r.setting.Profile) == nil {
		return
	}
	before, start := leftBehind(&r.Trace, &r.setting.Profile).acquire, r.now()+time.Hour
	c := r.newClient(len(r.clients)+1, len(r.clients)+1)
	r.mu.Lock()
	r.clients = append(r.clients, c)
	r.mu.Unlock()
	if duration := r.setting.Duration + 10*time.Second; r.Served {
		time.Sleep(start - r.now())
		plan := Plan{Starts: staggered(1, 0, 0), Stop: duration, Commands: []int{r.Plan.command(r.Events[before].Worker - 1)}}
		exits, _ := r.serve([]*Client{c}, plan) // a replica that does not start proves nothing
		r.Exits = append(r.Exits, exits...)
	} else {
		r.Exits = append(r.Exits, r.work(c, start, start+duration))
	}
	h := leftBehind(&r.Trace, &r.setting.Profile)
	r.Stuck = h != nil && h.acquire == before && slices.ContainsFunc(findLocks(&r.Trace, &r.setting.Profile).refused, func(i int) bool { return r.Events[i].Worker == c.Worker })
}

// leftBehind returns a hold without an expiry that has not ended, of a lock that is normally
// released or has a TTL.
func leftBehind(t *Trace, p *Profile) *hold {
	for _, h := range findLocks(t, p).holds {
		lock := p.Locks[keyPattern(h.key)]
		unreleased := h.ttl == 0 && lock.Released
		if h.how == stillHeld && !t.Exits[h.worker-1].Stopped && (unreleased || h.persists && lock.TTL > 0 && !lock.Persists && t.Plan.Fault != NoFault) {
			return h
		}
	}
	return nil
}
