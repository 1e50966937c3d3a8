package runner

import (
	"slices"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// sequencer keeps the Redis commands of a shared replica's workers from being under way together.
// A server's trace names only the replica, so this is what shows whose command it executes.
type sequencer struct {
	mu sync.Mutex
	// last is when the latest write leaves, and queued is its worker.
	last   time.Time
	queued int
	// sending is the worker of the latest write that has left, or 0.
	sending int
}

// transitTime is more than a command takes to reach its server; see maxLatency in package sim.
const transitTime = 510 * time.Microsecond

// enqueue calls send in its turn. The worker is 0 for what is no command on a key.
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

// sender returns the worker whose command a server has received from a replica.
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
	if r := t.client.run; t.stalled.Swap(false) {
		r.locked(func() { r.HungUp = r.now() })
	}
	if !t.isSequenced() {
		return t.Conn.Close()
	}
	t.client.run.sequencer.enqueue(0, func() { _ = t.Conn.Close() }) // nobody waits for the result
	return nil
}
