package runner

import (
	"slices"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// sequencer spaces out the Redis commands of a shared replica, so that commands of different workers are
// never in flight together. A server reports only which replica sent a command, so the worker is identified
// as the only one with a command in flight.
type sequencer struct {
	mu sync.Mutex
	// last is when the most recently queued write will be sent, and queued is the worker that owns it.
	last   time.Time
	queued int
	// sending is the worker whose write was most recently sent to a server, or 0 before the first write. Any
	// command that a server executes now is attributed to this worker.
	sending int
}

// transitTime is more than a command takes to reach its server; see maxLatency in package sim.
const transitTime = 510 * time.Microsecond

// enqueue schedules send after all earlier writes, and transitTime later if the worker differs from the
// previous write's. worker is 0 for traffic that needs no attribution, such as a handshake or a close.
func (s *sequencer) enqueue(worker int, send func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	earliest := s.last
	if worker != 0 && worker != s.queued {
		earliest, s.queued = earliest.Add(transitTime), worker
	}
	s.last, worker = instant(sequencerSlot, max(time.Until(earliest), 0)), s.queued
	time.AfterFunc(time.Until(s.last), func() {
		s.mu.Lock()
		s.sending = worker
		s.mu.Unlock()
		send()
	})
}

// sender returns the worker that owns the command which a server has just received from a replica. Only
// replica 1 can be shared. Any other replica has the number of its only worker.
func (s *sequencer) sender(replica int) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	if replica == 1 && s.sending != 0 {
		return s.sending
	}
	return replica
}

// isSequenced reports whether the connection leads from a shared replica to Redis.
func (t *tap) isSequenced() bool {
	_, shared := t.client.run.attribution.woken(0)
	return shared && t.kind == trace.Redis && t.client.isWorker()
}

// forward sends a worker's bytes to the server.
func (t *tap) forward(worker int, b []byte) (int, error) {
	if !t.isSequenced() {
		return t.Conn.Write(b)
	}
	b = slices.Clone(b)
	t.client.run.sequencer.enqueue(worker, func() { _, _ = t.Conn.Write(b) }) // a read reports any error
	return len(b), nil
}

// Close takes effect after the writes that wait in the sequencer.
func (t *tap) Close() error {
	t.isClosed.Store(true)
	if r := t.client.run; t.stalled.Swap(false) {
		r.locked(func() { r.HungUp = r.now() })
	}
	if t.holdClose() {
		return nil
	}
	if !t.isSequenced() {
		return t.Conn.Close()
	}
	t.client.run.sequencer.enqueue(0, func() { _ = t.Conn.Close() }) // nobody waits for the result
	return nil
}
