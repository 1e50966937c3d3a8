package history

import (
	"slices"
	"sync"
)

// Recorder collects the events of a history. It is safe for concurrent use.
//
// Use [Recorder.Record] for events that happen in this process; it timestamps them. Use
// [Recorder.Append] for events that a worker process has already timestamped.
// [Recorder.Finish] ends the run and merges both in time order.
type Recorder struct {
	clock func() int64

	mu        sync.Mutex
	header    Header
	events    []Event
	observers []func(Event)
	finished  bool
	dropped   int
}

// initialCapacity is the number of events in a short run.
const initialCapacity = 512

// NewRecorder returns a recorder that timestamps events with clock, which returns nanoseconds
// since the start of the run. If clock is nil, Record keeps each event's T.
func NewRecorder(clock func() int64) *Recorder {
	return &Recorder{clock: clock, events: make([]Event, 0, initialCapacity)}
}

// SetHeader sets the header that [Recorder.History] and [Recorder.Finish] return with the
// events.
func (r *Recorder) SetHeader(h Header) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.header = h
}

// Observe adds an observer. Each later event is passed to the observers in the order in which
// they were added, before Record or Append returns, so a trigger on "acquire ok" fires before
// the client takes its next step.
//
// No mutex is held during the call: an observer may record events itself, and may sleep in
// virtual time. As a result, events recorded concurrently may be observed in either order.
func (r *Recorder) Observe(f func(Event)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	// Copy on write: Record reads the old slice without the mutex.
	r.observers = append(slices.Clone(r.observers), f)
}

// Record timestamps the event, appends it and returns it. After Finish, the event is
// timestamped and counted but discarded.
//
// The clock is read under the mutex, so that timestamps agree with the order. Otherwise:
//
//	g1 reads the clock: 5
//	g2 reads the clock: 6, appends 6
//	g1 appends 5             <- the history would go backwards
func (r *Recorder) Record(e Event) Event {
	r.mu.Lock()
	if r.clock != nil {
		e.T = r.clock()
	}
	observers := r.keep(e)
	r.mu.Unlock()
	for _, observe := range observers {
		observe(e)
	}
	return e
}

// Append adds an event that another process on this machine has already timestamped. Such
// events arrive late; Finish sorts them into place.
func (r *Recorder) Append(e Event) {
	r.mu.Lock()
	observers := r.keep(e)
	r.mu.Unlock()
	for _, observe := range observers {
		observe(e)
	}
}

// keep appends an event and returns the observers to notify. The caller must hold r.mu.
func (r *Recorder) keep(e Event) []func(Event) {
	if r.finished {
		r.dropped++
		return nil
	}
	if len(r.events) == cap(r.events) { // append would grow a long history by only a quarter
		r.events = slices.Grow(r.events, len(r.events))
	}
	r.events = append(r.events, e)
	return r.observers
}

// Events returns a copy of the events so far, in the order of their arrival
// (in time order after Finish).
func (r *Recorder) Events() []Event {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.events)
}

// History returns the header and a copy of the events so far.
func (r *Recorder) History() *History {
	r.mu.Lock()
	defer r.mu.Unlock()
	return &History{Header: r.header, Events: slices.Clone(r.events)}
}

// Finish ends the recording and returns the history in time order. Events with the same T keep
// their arrival order, so an invoke always precedes its completion. Events recorded later by a
// leaked goroutine are counted and discarded; see [Recorder.Dropped].
func (r *Recorder) Finish() *History {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.finished = true
	slices.SortStableFunc(r.events, func(a, b Event) int {
		switch {
		case a.T < b.T:
			return -1
		case a.T > b.T:
			return 1
		}
		return 0
	})
	return &History{Header: r.header, Events: slices.Clip(r.events)} // no copy needed: nothing is appended after Finish
}

// Dropped returns the number of events recorded after Finish.
func (r *Recorder) Dropped() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.dropped
}
