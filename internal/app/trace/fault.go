package trace

import (
	"cmp"
	"slices"
	"time"
)

// Effect is a set of the things that faults do to a run.
type Effect uint16

// The effects.
const (
	Paused      Effect = 1 << iota // a worker was suspended
	SlowReply                      // a reply was late while its worker kept running
	LostRequest                    // a connection broke, or a gateway failed, before the request arrived
	LostReply                      // a connection broke, or a gateway failed, after the request had arrived
	Crashed                        // a worker was killed
	Terminated                     // a worker received SIGTERM
	LostWrites                     // a replica that lacked the last writes became the primary
	NoPrimary                      // the servers had to elect a primary, and lost no data
	ServerDown                     // a server was down, and lost no data
	ClockAhead                     // a worker's time of day was ahead
	Restarted                      // a server lost its connections and its scripts, but no data
	LockDown                       // the server that was down was a lock's only server, and clients gave up on it
	LostSession                    // an idle connection to a database broke, and its session lost its locks
	CutOff                         // a running worker could not reach its servers, and its requests waited
)

// Groups of effects.
const (
	// Delayed are the effects that only cost a worker time, unless it stops waiting.
	Delayed = Paused | SlowReply | CutOff
	// Unavailable are the effects that take a server away for a while.
	Unavailable = NoPrimary | ServerDown
	// AnyEffect has all effects.
	AnyEffect = ^Effect(0)
)

// Fault is a fault that has struck, which means that it was actually injected.
type Fault struct {
	Effect Effect
	// Worker is the worker that was hit, or at whose request a server failed.
	Worker int
	// Event is the index of the request or the note at which the fault struck.
	Event int
	// For is the length of a delay or an outage, a clock's offset, or a grace period.
	For time.Duration `json:",omitempty"`
}

// Is reports whether the fault has one of these effects.
func (f Fault) Is(effects Effect) bool { return f.Effect&effects != 0 }

// IsBrief reports whether the fault is a pause that is too short for any timeout or lease to end.
func (f Fault) IsBrief() bool { return f.Is(Paused) && f.For <= BriefPause }

// Delay is an interval in which a worker was held up.
type Delay struct {
	Worker   int
	From, To time.Duration
}

// LastFault returns the last fault that has struck. Without one, the effect is 0 and the event -1.
func (t *Trace) LastFault() Fault {
	if len(t.Faults) == 0 {
		return Fault{Event: -1}
	}
	return t.Faults[len(t.Faults)-1]
}

// FaultWith returns the first fault that has had one of these effects, or nil.
func (t *Trace) FaultWith(effects Effect) *Fault {
	if i := slices.IndexFunc(t.Faults, func(f Fault) bool { return f.Is(effects) }); i >= 0 {
		return &t.Faults[i]
	}
	return nil
}

// Had reports whether any fault has had one of these effects.
func (t *Trace) Had(effects Effect) bool { return t.FaultWith(effects) != nil }

// Suffered reports whether a fault at a worker has had one of these effects.
func (t *Trace) Suffered(worker int, effects Effect) bool {
	return slices.ContainsFunc(t.Faults, func(f Fault) bool { return f.Worker == worker && f.Is(effects) })
}

// Timeout returns after how long a worker stopped waiting for a slow reply, or 0.
func (t *Trace) Timeout() time.Duration {
	fault := t.LastFault()
	if !fault.Is(SlowReply) || t.Shared {
		return 0
	}
	call := &t.Events[fault.Event]
	end := min(t.Exit(call.Worker).At, cmp.Or(t.HungUp, Forever))
	for i := fault.Event + 1; i < len(t.Events); i++ {
		e := &t.Events[i]
		if givesUp := e.Kind == Response || e.Got(Exception); givesUp && e.Worker == call.Worker {
			end = min(end, e.At)
		}
	}
	if waited := end - call.At; waited > 2*BriefPause && waited < fault.For {
		return waited
	}
	return 0
}

// WasInterrupted reports whether a fault has cost a worker more than time. A slow reply that the worker stops waiting
// for is as good as lost, and a partition outlasts most timeouts.
func (t *Trace) WasInterrupted(worker int) bool {
	return t.Suffered(worker, ^Delayed|CutOff) || (t.LastFault().Worker == worker && t.Timeout() > 0)
}

// HadPair reports whether two faults have struck. A pause that only makes the workers meet after another fault
// does not count.
func (t *Trace) HadPair() bool { return len(t.Faults) > 1 && !t.Had(ClockAhead|LockDown|LostSession) }

// delaysOf returns the intervals in which a fault with one of these effects held a worker up. A wait for a turn
// counts as a pause, and a server that is unavailable holds up all workers.
func (t *Trace) delaysOf(worker int, effects Effect) (delays []Delay) {
	for _, d := range t.Delays {
		if d.Worker == worker && effects&Paused != 0 {
			delays = append(delays, d)
		}
	}
	for _, f := range t.Faults {
		delaysWorker := (f.Worker == worker && f.Is(Delayed)) || f.Is(Unavailable)
		if delaysWorker && f.Is(effects) {
			from := t.Events[f.Event].At
			delays = append(delays, Delay{worker, from, from + cmp.Or(f.For, ElectionTime)})
		}
	}
	return delays
}

// DelayOf returns how long a worker was held up on purpose between two times, in one of these ways.
func (t *Trace) DelayOf(worker int, effects Effect, from, to time.Duration) (total time.Duration) {
	for _, d := range t.delaysOf(worker, effects) {
		total += max(min(d.To, to)-max(d.From, from), 0)
	}
	return total
}
