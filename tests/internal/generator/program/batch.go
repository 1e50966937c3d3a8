package program

import (
	"slices"
	"strings"
)

// batches has the values of the dimension "batch". The reads travel with the acquire, or the writes with the release.
var batches = []string{
	Apart, "acquire-pipeline", "acquire-multi", "acquire-script", "release-pipeline", "release-multi", "release-script",
}

// Apart is the value of the dimension "batch" with which no request uses both the lock and the data.
const Apart = "apart"

func (s Spec) readsWithAcquire() bool  { return strings.HasPrefix(s.Batch, "acquire") }
func (s Spec) writesWithRelease() bool { return strings.HasPrefix(s.Batch, "release") }
func (s Spec) batchesInScript() bool   { return strings.HasSuffix(s.Batch, "script") }

// batchConflict is the part of [Spec.Conflict] that concerns the dimension "batch".
func (s Spec) batchConflict() string {
	switch {
	case s.Batch == Apart:
	case s.NeedsDatabase() || lockOf(s).watches:
		return "only single requests to Redis can be joined"
	case s.readsWithAcquire() && slices.Contains([]string{racyAcquire, splitExpire, staleRead, unmarked}, s.Bug):
		return "the program has no single acquire that a read follows"
	case s.writesWithRelease() && (s.Bug == earlyRelease || s.Bug == resend || s.Effect == Call):
		return "the release does not directly follow the program's last write"
	}
	return ""
}

// cargo is the work that travels with a request to the lock.
type cargo struct {
	commands []string
	// isRead is true if the commands follow the request. Writes precede it, and are sent only once.
	isRead bool
	// replies are those to the reads, and err is the error of the request.
	replies []string
	err     error
}

// load returns a request to the lock with a cargo.
func (t *thread) load(r Request, c *cargo) Request {
	commands := strings.Join(c.commands, ";")
	r.Commands = strings.TrimSuffix(strings.TrimPrefix(r.Commands, "MULTI;"), ";EXEC")
	if t.batchesInScript() {
		if r.Commands != "" {
			r.Commands, r.Script = "", Step{Then: r.Commands}
		}
		if c.isRead {
			r.Script.Reads = commands
		} else {
			r.Script.First = commands + ";" + r.Script.First
		}
		return r
	}
	r.ByDigest = false // the rest of the batch would be executed without a script that Redis lacks
	batch := Request{IsAtomic: strings.HasSuffix(t.Batch, "multi"), Vars: t.vars}
	switch {
	case c.isRead:
		batch.Batch = []Request{r}
		for _, read := range c.commands {
			batch.Batch = append(batch.Batch, Request{Commands: read, Vars: t.vars})
		}
	case batch.IsAtomic:
		batch.Batch = []Request{{Commands: commands, Vars: t.vars}, r}
	case t.Commit == "lua":
		batch.Batch = []Request{{Script: Step{Then: commands}, Vars: t.vars}, r}
	default:
		batch.Batch = []Request{{Commands: "MULTI;" + commands + ";EXEC", Vars: t.vars}, r}
	}
	return batch
}

// takeAndRead runs the step that takes the lock. If the reads travel with it, it keeps their result for the holder.
func (t *thread) takeAndRead(s Step) (bool, error) {
	if !t.readsWithAcquire() {
		return t.atomically(s)
	}
	if t.batchesInScript() && strings.HasPrefix(s.Test, "SET ") { // a script cannot compare the status OK
		s = t.lock.racy
	}
	c := &cargo{commands: t.reads(), isRead: true}
	t.cargo = c
	isHeld, err := t.atomically(s)
	t.cargo = nil
	if isHeld {
		t.prefetched = c.replies
	}
	return isHeld, err
}

// commitAndRelease sends the writes with the first request of the release.
func (t *thread) commitAndRelease(h *hold, writes []string) error {
	c := &cargo{commands: writes}
	t.cargo = c
	h.isReleased.Store(true)
	t.unlock(h)
	return c.err
}
