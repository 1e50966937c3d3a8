package sim

import (
	"slices"
	"sync"
	"time"
)

// schedule runs what happens on the network, one delivery after the other, on
// one goroutine. A goroutine per delivery would do the same and spend a fifth
// of the time growing its stack.
type schedule struct {
	mu sync.Mutex
	// queue is sorted with the earliest delivery last. Few deliveries are in flight at a time, so a
	// linear insertion is cheaper than a heap. No two share an instant; see link.go.
	queue  []delivery
	timer  *time.Timer // fires when the first delivery is due, or the schedule is closed
	busy   bool        // the loop is running, and will find new deliveries without the timer
	closed bool
	done   chan struct{}
}

// delivery is a request in flight (the common case) or a function to call.
type delivery struct {
	at int64 // nanoseconds of the bubble's clock
	f  func()

	on    *conn
	chunk string
	by    []uintptr
}

func (d *delivery) arrive() {
	if d.f != nil {
		d.f()
		return
	}
	d.on.arriveUp(d.at, d.chunk, d.by)
}

func newSchedule() *schedule {
	s := &schedule{timer: time.NewTimer(0), busy: true, done: make(chan struct{})}
	go s.loop()
	return s
}

// add schedules a delivery.
func (s *schedule) add(d delivery) {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := len(s.queue)
	for i > 0 && s.queue[i-1].at < d.at {
		i--
	}
	s.queue = slices.Insert(s.queue, i, d)
	if i == len(s.queue)-1 && !s.busy {
		s.timer.Reset(untilDue(d.at))
	}
}

func untilDue(at int64) time.Duration { return time.Duration(at - time.Now().UnixNano()) }

// loop runs deliveries until the schedule is closed. Those still in flight are dropped.
func (s *schedule) loop() {
	defer close(s.done)
	for {
		<-s.timer.C
		for d, due := s.next(); due; d, due = s.next() {
			d.arrive()
		}
		if s.over() {
			return
		}
	}
}

// next returns the next delivery if it is due. Otherwise it sets the timer.
func (s *schedule) next() (d delivery, due bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.busy = len(s.queue) > 0 && !s.closed; !s.busy {
		return d, false
	}
	last := len(s.queue) - 1
	if wait := untilDue(s.queue[last].at); wait > 0 {
		s.busy = false
		s.timer.Reset(wait)
		return d, false
	}
	d = s.queue[last]
	s.queue[last] = delivery{}
	s.queue = s.queue[:last]
	return d, true
}

func (s *schedule) over() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.closed
}

// close ends the loop and waits for it.
func (s *schedule) close() {
	s.mu.Lock()
	s.closed = true
	s.timer.Reset(0)
	s.mu.Unlock()
	<-s.done
}
