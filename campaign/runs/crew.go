package runs

import "sync"

// Crew keeps children between batches of simulated runs. A child has the started programs of a
// lock in another language, which take seconds to have again. It must be ended.
type Crew struct {
	mu   sync.Mutex
	idle []*Seat
}

func (c *Crew) take(r Runner) *Seat {
	if c != nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		if last := len(c.idle) - 1; last >= 0 {
			s := c.idle[last]
			s.Runner, c.idle = r, c.idle[:last]
			return s
		}
	}
	return &Seat{Runner: r}
}

func (c *Crew) leave(s *Seat) {
	if c == nil {
		s.End()
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.idle = append(c.idle, s)
}

// End lets the children go.
func (c *Crew) End() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range c.idle {
		s.End()
	}
	c.idle = nil
}
