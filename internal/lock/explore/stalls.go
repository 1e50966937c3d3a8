package explore

import "sync"

const (
	// maxStallsPerCause is after how many stalled runs a fault is not tried again.
	maxStallsPerCause = 2
	// maxStalls ends a bounded search.
	maxStalls = 6
)

// stallCounter counts, by cause, the runs in which the lock hung or virtual time could not advance.
// Each can take seconds of real time.
type stallCounter struct {
	mu      sync.Mutex
	byCause map[string]int
	total   int
}

func (s *stallCounter) add(cause string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byCause == nil {
		s.byCause = map[string]int{}
	}
	s.byCause[cause]++
	s.total++
}

// enough reports whether further plans with this cause are to be skipped.
func (s *stallCounter) enough(cause string, bounded bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.byCause[cause] >= maxStallsPerCause || bounded && s.total >= maxStalls
}

// any reports whether a run has stalled.
func (s *stallCounter) any() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.total > 0
}
