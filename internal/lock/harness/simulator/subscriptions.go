package simulator

import (
	"maps"
	"sync"
)

// subscriptions collects the times at which clients subscribe to channels, which a history does not record.
type subscriptions struct {
	mu    sync.Mutex // each node reports by itself
	times map[string][]int64
}

func (s *subscriptions) add(client string, at int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.times == nil {
		s.times = map[string][]int64{}
	}
	s.times[client] = append(s.times[client], at)
}

// all returns the times of each client, in order.
func (s *subscriptions) all() map[string][]int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.times)
}
