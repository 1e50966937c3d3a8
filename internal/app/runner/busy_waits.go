package runner

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A thread that polls the clock gets many free looks before virtual time moves. If it is waiting for a time, those
// looks change nothing, and a copy may skip them. If it is computing, it would lose time for that. So the shortcut is
// taken only where a fresh start has waited, and it stands only if the copy then waits for as long.

// KnowsWait reports whether a worker's copy may skip the free looks of a wait.
func (c *Client) KnowsWait(id int64) bool {
	host := c.HostName(c.Worker)
	known := c.Calibration.BusyWaits
	i := slices.IndexFunc(known, func(w trace.BusyWait) bool { return w.Host == host && w.ID == id })
	if i < 0 || c.Worker == 0 {
		return false
	}
	c.run.locked(func() { c.run.shortenedWaits = append(c.run.shortenedWaits, known[i]) })
	return true
}

// Waited is called when a thread of the actor has ended its first long wait.
func (c *Client) Waited(id int64, length time.Duration) {
	// maxWaits bounds the calibration, which is sent with every job.
	const maxWaits = 16
	r, wait := c.run, trace.BusyWait{Host: c.HostName(c.Worker), ID: id, Length: length}
	// The worker's number shifts its start by microseconds, which may cost the wait one of its steps.
	isExpected := func(known trace.BusyWait) bool {
		return known.Host == wait.Host && known.ID == id && (known.Length-length).Abs() <= known.Length/8
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.shortenedWaits = slices.DeleteFunc(r.shortenedWaits, isExpected)
	if c.Fresh && c.Worker > 0 && len(r.BusyWaits) < maxWaits {
		r.BusyWaits = append(r.BusyWaits, wait)
	}
}

// checkShortenedWaits has a finished run repeated without the shortcut, unless each wait has lasted as expected.
func (r *run) checkShortenedWaits() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.shortenedWaits) > 0 {
		r.setting.BusyWaits = nil
		r.restart.Store(true)
	}
}
