package app

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/orders"
)

// Delay is a time for which a worker was kept from sending a request, so that others came first.
type Delay struct {
	Worker   int
	From, To time.Duration
}

// noticeableDelay is the length from which a delay counts as a pause.
const noticeableDelay = 20 * time.Millisecond

// scheduler enforces [Plan.Order]. It holds each worker before each request, and lets one proceed at a time.
type scheduler struct {
	run           *run
	recorder      *recorder
	changed       chan struct{}
	stopped, done chan struct{}
	// streak has the requests that the last worker has made in a row.
	streak map[string]bool

	// These are guarded by the run's mutex.
	held []*heldRequest
	// latest has the event of each worker's last request.
	latest map[int]int
	isOpen bool
}

type heldRequest struct {
	client *Client
	event  Event
	since  time.Duration
	// release gets the index of the event.
	release chan int
}

// startScheduler orders all further requests, if the plan has an order.
func (r *run) startScheduler() {
	if r.Plan.Fault != Reorder {
		return
	}
	s := &scheduler{
		run: r, recorder: newRecorder(r), streak: map[string]bool{}, latest: map[int]int{},
		changed: make(chan struct{}, 1), stopped: make(chan struct{}), done: make(chan struct{}),
	}
	r.scheduler.Store(s)
	go s.loop()
}

// stop is called when the workers have ended. Like notify and isHolding, it accepts a nil scheduler.
func (s *scheduler) stop() {
	if s != nil {
		close(s.stopped)
		<-s.done
	}
}

func (s *scheduler) notify() {
	if s != nil {
		select {
		case s.changed <- struct{}{}:
		default:
		}
	}
}

// isHolding reports whether a worker waits for its turn. The caller holds the run's mutex.
func (s *scheduler) isHolding(worker int) bool { return s != nil && s.next(worker) != nil }

// admit records a request when it is its turn. The index is -1 if the worker has ended before.
func (c *Client) admit(e Event) (index int, delayed bool) {
	r, s := c.run, c.run.scheduler.Load()
	r.mu.Lock()
	if s == nil || s.isOpen {
		r.mu.Unlock()
		return r.record(e), false
	}
	h := &heldRequest{client: c, event: e, since: r.now(), release: make(chan int, 1)}
	s.recorder.arrive(&e, s.isHolding(c.Worker) || s.isBlocked(c.Worker))
	s.held = append(s.held, h)
	r.mu.Unlock()
	s.notify()
	select {
	case index = <-h.release:
		return index, r.now()-h.since >= noticeableDelay
	case <-c.killed:
		return -1, false
	}
}

// next returns the oldest request of a worker or of [orders.Any], or nil. The caller holds the run's mutex.
func (s *scheduler) next(worker int) *heldRequest {
	for _, h := range s.held {
		if (worker == orders.Any || h.client.Worker == worker) && !h.client.Ended() {
			return h
		}
	}
	return nil
}

// isBlocked reports whether a worker waits for a reply. The caller holds the run's mutex.
func (s *scheduler) isBlocked(worker int) bool {
	i, ok := s.latest[worker]
	return ok && s.run.Events[i].Answered == 0
}

// await waits until a condition holds under the run's mutex, but not beyond a time or the workers' end.
func (s *scheduler) await(until time.Duration, condition func() bool) {
	timer := time.NewTimer(time.Until(instant(schedulerSlot, max(until-s.run.now(), 0))))
	defer timer.Stop()
	for {
		s.run.mu.Lock()
		holds := condition()
		s.run.mu.Unlock()
		if holds || s.run.now() > until {
			return
		}
		select {
		case <-s.changed:
			s.yield()
		case <-timer.C:
		case <-s.stopped:
			return
		}
	}
}

// yield lets the workers finish what they do at this instant.
func (s *scheduler) yield() {
	time.Sleep(time.Until(instant(schedulerSlot, 0)))
	select {
	case <-s.changed:
	default:
	}
}

// awaitRequest returns the next request of a worker, or nil if none comes in time.
func (s *scheduler) awaitRequest(worker int, until time.Duration) (h *heldRequest) {
	s.await(until, func() bool {
		h = s.next(worker)
		return h != nil || worker != orders.Any && (s.run.clients[worker-1].Ended() || s.isBlocked(worker))
	})
	return h
}

func (s *scheduler) loop() {
	defer close(s.done)
	r, order, last := s.run, s.run.Plan.Order, orders.Any
	s.yield()
	for len(r.Turns) < orders.MaxLength {
		worker := orders.Any
		if len(order) > 0 {
			worker, order = order[0], order[1:]
		}
		h := s.choose(worker, last)
		if h == nil && worker <= orders.Any {
			break
		}
		if h == nil {
			for len(order) > 0 && order[0] == worker {
				order = order[1:]
			}
			continue
		}
		if h.client.Worker != last {
			last = h.client.Worker
			clear(s.streak)
		}
		s.streak[requestText(&h.event)] = true
		s.turn(h)
	}
	s.open()
}

// choose returns the request for an element of the order, or nil.
func (s *scheduler) choose(worker, last int) *heldRequest {
	r := s.run
	if worker > orders.Any { // the second half of a run is left for the workers to finish
		timeout := max(r.setting.Duration, min(r.setting.ttl(), maxDelay)) + time.Second
		return s.awaitRequest(worker, min(max(r.now(), r.Plan.Starts[worker-1])+timeout, r.Plan.Stop/2))
	}
	oldest := s.awaitRequest(orders.Any, r.Plan.Stop)
	r.mu.Lock()
	defer r.mu.Unlock()
	if h := s.next(last); h != nil && worker == orders.Any && !s.streak[requestText(&h.event)] { // one that spins would starve the others
		return h
	}
	return oldest
}

// turn sends a request, and waits for its worker to react. Loading a script is part of the same
// turn, because only the first worker has to.
func (s *scheduler) turn(h *heldRequest) {
	const maxTries = 3
	r, c := s.run, h.client
	s.recorder.begin(c.Worker)
	var event int
	for try, again := 0, true; again && h != nil && try < maxTries; try++ {
		until := r.now() + replyTime
		if r.now()-h.since >= noticeableDelay { // see tap.Write
			until += replyTime
		}
		event = s.release(h)
		s.await(until, func() bool {
			again = isNoScript(&r.Events[event])
			return !s.isBlocked(c.Worker) && (c.Ended() || s.isHolding(c.Worker))
		})
		if again {
			h = s.awaitRequest(c.Worker, r.now()+replyTime)
		}
	}
	r.Turns = append(r.Turns, event)
	s.recorder.end(event)
}

// release lets a worker send its request, and returns the event.
func (s *scheduler) release(h *heldRequest) int {
	r, worker := s.run, h.client.Worker
	if delay := r.now() - h.since; delay >= noticeableDelay {
		r.Delays = append(r.Delays, Delay{worker, h.since, r.now()})
		r.record(Event{Worker: worker, Kind: Note, Text: delayPrefix + seconds(delay)})
	}
	event := r.record(h.event)
	r.mu.Lock()
	s.held = slices.DeleteFunc(s.held, func(o *heldRequest) bool { return o == h })
	s.latest[worker] = event
	r.mu.Unlock()
	h.release <- event
	s.yield()
	return event
}

// delayPrefix begins the note of a [Delay].
const delayPrefix = "was delayed for "

// open lets all further requests pass.
func (s *scheduler) open() {
	for {
		s.run.mu.Lock()
		h := s.next(orders.Any)
		s.isOpen = h == nil
		s.run.mu.Unlock()
		if h == nil {
			return
		}
		s.release(h)
	}
}
