package runner

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
)

// Wrote notes that a file outside the run's directory has been written. It ignores the temporary versions of a file,
// as in an atomic write: each run has others, and a new data file makes all originals start again.
func (c *Client) Wrote(name string) {
	r := c.run
	r.mu.Lock()
	defer r.mu.Unlock()
	if slices.ContainsFunc(r.Files, func(file string) bool { return file == name || isTemporaryOf(name, file) }) {
		return
	}
	r.Files = slices.DeleteFunc(r.Files, func(file string) bool { return isTemporaryOf(file, name) })
	r.Files = append(r.Files, name)
}

// generatedPart is longer than a date, which may tell one data file from another.
var generatedPart = regexp.MustCompile(`[0-9a-f]{12}`)

// isTemporaryOf reports whether a name is that of another file with a time or a random number added.
func isTemporaryOf(temporary, name string) bool {
	before, after, ok := strings.Cut(temporary, name)
	return ok && generatedPart.MatchString(before+after)
}

// MayInterfere reports whether the run may do more than record the actor's first requests, which it makes within some
// time from now. The actor must then be running when it makes them, and cannot be a copy from a later point.
func (c *Client) MayInterfere(requests int, within time.Duration) bool {
	r, reversal := c.run, c.Experiment.Reversal
	strikes := func(f plan.Fault) bool {
		return f.Worker == c.Worker && f.Request <= requests && f.At <= r.now()+within
	}
	isHeldBack := reversal.Worker == c.Worker && reversal.Request <= requests
	return c.isWorker() && (r.plan.Ordered || isHeldBack || slices.ContainsFunc(r.plan.Faults, strikes))
}

// Repeat is like [Client.Restart], but lets the run go on to its end, where the check may clean up after the workers.
func (c *Client) Repeat() { c.run.restart.Store(true) }
