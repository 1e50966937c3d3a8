package runner

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/orders"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// scheduler enforces [plan.Plan.Order]. It holds each worker before each request, and lets one
// worker proceed at a time. Sending a request and waiting for the worker to react is a turn.
type scheduler struct {
	run           *run
	recorder      *recorder
	changed       chan struct{}
	stopped, done chan struct{}
	// streak has the texts of the requests that the most recent worker has made without interruption.
	streak map[string]bool

	// These are guarded by the run's mutex.
	held []*heldRequest
	// latest has the event of each worker's last request.
	latest map[int]int
	// isOpen is true once requests are no longer held.
	isOpen bool
}

// heldRequest is a request that waits for its turn.
type heldRequest struct {
	client *Client
	event  observation
	// text is equal for the repetitions of the request.
	text  string
	since time.Duration
	// release gets the index of the event.
	release chan int
}

// startScheduler orders all further requests, if the plan has an order.
func (r *run) startScheduler() {
	if !r.Ordered {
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
func (c *Client) admit(o observation) (index int, delayed bool) {
	r, s := c.run, c.run.scheduler.Load()
	heldBack := c.holdBack(&o)
	r.mu.Lock()
	if s == nil || s.isOpen {
		r.mu.Unlock()
		return r.record(o), heldBack
	}
	text := r.decoder.requestText(&o.Event, &o.raw)
	h := &heldRequest{client: c, event: o, text: text, since: r.now(), release: make(chan int, 1)}
	s.recorder.arrive(h, s.isHolding(c.Worker) || s.isBlocked(c.Worker))
	s.held = append(s.held, h)
	r.mu.Unlock()
	s.notify()
	select {
	case index = <-h.release:
		return index, heldBack || r.now()-h.since >= trace.NoticeableDelay
	case <-c.killed:
		return -1, false
	}
}

// next returns the oldest request of a worker or of [orders.Any], or nil. The caller holds the run's mutex.
func (s *scheduler) next(worker int) *heldRequest {
	for _, h := range s.held {
		isWanted := worker == orders.Any || h.client.Worker == worker
		if isWanted && !h.client.Ended() {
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
	timer := time.NewTimer(untilSlot(schedulerSlot, max(until-s.run.now(), 0)))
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
	time.Sleep(untilSlot(schedulerSlot, 0))
	select {
	case <-s.changed:
	default:
	}
}

// awaitRequest returns the next request of a worker, or nil if none comes in time.
func (s *scheduler) awaitRequest(worker int, until time.Duration) (h *heldRequest) {
	s.await(until, func() bool {
		h = s.next(worker)
		if h != nil || worker == orders.Any {
			return h != nil
		}
		return s.run.clients[worker-1].Ended() || s.isBlocked(worker)
	})
	return h
}

// loop releases one request at a time: first as the plan's order prescribes, and then from any worker.
func (s *scheduler) loop() {
	defer close(s.done)
	order, last := s.run.plan.Order, orders.Any
	s.yield()
	for turns := 0; turns < orders.MaxLength; {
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
		s.streak[h.text] = true
		s.turn(h)
		turns++
	}
	s.open()
}

// choose returns the request for an element of the order, or nil.
func (s *scheduler) choose(worker, last int) *heldRequest {
	r := s.run
	if worker > orders.Any { // the second half of a run is left for the workers to finish
		timeout := max(r.setting.Duration, min(r.setting.Locks.Lease(), plan.MaxDelay)) + time.Second
		start := workerStarts(r.plan, r.setting.Workload)[worker-1]
		if r.plan.ColdStart {
			start += plan.Warmup
		}
		return s.awaitRequest(worker, min(max(r.now(), start)+timeout, r.plan.Stop/2))
	}
	oldest := s.awaitRequest(orders.Any, r.plan.Stop)
	r.mu.Lock()
	defer r.mu.Unlock()
	// The last worker goes on until it repeats a request, because a worker that spins would starve the others.
	if h := s.next(last); h != nil && worker == orders.Any && !s.streak[h.text] {
		return h
	}
	return oldest
}

// turn releases a request, and waits until its worker makes the next request or ends. A retry after NOSCRIPT
// belongs to the same turn, because only the first worker to run a script has to load it.
func (s *scheduler) turn(h *heldRequest) {
	const maxTries = 3
	r, c := s.run, h.client
	s.recorder.begin(c.Worker)
	var event int
	for try, again := 0, true; again && h != nil && try < maxTries; try++ {
		until := r.now() + trace.ReplyTime
		if r.now()-h.since >= trace.NoticeableDelay { // see tap.Write
			until += trace.ReplyTime
		}
		event = s.release(h)
		s.await(until, func() bool {
			again = r.Events[event].Got(trace.NoScript)
			hasReacted := c.Ended() || s.isHolding(c.Worker)
			return hasReacted && !s.isBlocked(c.Worker)
		})
		if again {
			h = s.awaitRequest(c.Worker, r.now()+trace.ReplyTime)
		}
	}
	r.locked(func() { r.Turns = append(r.Turns, event) })
	s.recorder.end(event)
}

// release lets a worker send its request, and returns the event.
func (s *scheduler) release(h *heldRequest) int {
	r, worker := s.run, h.client.Worker
	if delay := r.now() - h.since; delay >= trace.NoticeableDelay {
		r.locked(func() { r.Delays = append(r.Delays, trace.Delay{Worker: worker, From: h.since, To: r.now()}) })
		r.record(note(worker, trace.Wait, "was delayed for "+format.Seconds(delay)))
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
