package runner

import (
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
)

// Two goroutines that wake at the same instant of virtual time race. To keep runs deterministic, each part
// of a run has a slot: a nanosecond offset within every microsecond at which only that part wakes. A
// worker's slot number is its worker number.
const (
	// serverSlot is for what happens to the servers, and for the setup and the check.
	serverSlot = 0
	// requestSlot and arrivalSlot are the first slots of request commands and of loopback connections. All
	// actors share arrivalSlot and most later slots.
	requestSlot   = 4 * plan.MaxWorkers
	arrivalSlot   = 6 * plan.MaxWorkers
	sequencerSlot = 8 * plan.MaxWorkers
	schedulerSlot = sequencerSlot + 1
	// renewerSlot and the next slot are for the renewals of an experiment.
	renewerSlot   = schedulerSlot + 1
	partitionSlot = renewerSlot + 2
)

// Slot returns the nanosecond of each microsecond at which a worker wakes from its own sleeps.
func Slot(worker int) int64 { return 800 + int64(worker) }

// StartOffset returns how far into a microsecond a worker is started or resumed.
func StartOffset(worker int) time.Duration { return time.Duration(Slot(worker) + 2*plan.MaxWorkers) }

// instant returns the time of a slot in the first microsecond that begins after a delay.
func instant(slot int, delay time.Duration) time.Time {
	return time.Now().Add(delay).Truncate(time.Microsecond).Add(time.Microsecond + StartOffset(slot))
}

// untilSlot returns the time that remains until instant(slot, delay).
func untilSlot(slot int, delay time.Duration) time.Duration { return time.Until(instant(slot, delay)) }

func (c *Client) slot() int {
	if c.replica != nil {
		return requestSlot + c.arrival
	}
	return c.Worker
}

// Slot is [Slot] for any actor.
func (c *Client) Slot() int64 { return Slot(c.slot()) }

// sleep returns early if the actor ends.
func (c *Client) sleep(d time.Duration) {
	if d <= 0 {
		return
	}
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-c.killed:
	}
}

// leaveSharedSlot moves a dial into the actor's own slot. A program dials its further connections whole microseconds
// after it has woken. If a slot that serves all actors has woken it, as that of a real server's replies does, the dial
// would race with whatever that slot delivers to another actor.
func (c *Client) leaveSharedSlot() {
	offset := time.Duration(time.Now().Nanosecond()) % time.Microsecond
	if offset >= StartOffset(arrivalSlot) {
		c.sleepToSlot(0)
	}
}

// sleepToSlot sleeps until the actor's first slot after a delay, or until the actor ends.
func (c *Client) sleepToSlot(delay time.Duration) { c.sleep(untilSlot(c.slot(), delay)) }
