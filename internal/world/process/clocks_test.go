package process

import (
	"testing"
	"time"
)

// The trace has the node's own timestamps, and may arrive after the node's clock has changed.
func TestRealTimeOfAnEventAroundAJump(t *testing.T) {
	start := time.Now()
	ms := func(n time.Duration) time.Time { return start.Add(n * time.Millisecond) }
	for _, c := range []struct {
		name                       string
		jump, shown, arrival, want time.Duration // in milliseconds; the jump is at 1000
	}{
		{"executed before a jump back, and read after it", -600, 995, 1005, 995},
		{"executed after a jump back", -600, 500, 1105, 1100},
		{"executed after a jump back, by a clock that is slightly ahead", -600, 508, 1105, 1105},
		{"executed before a jump forward, and read after it", 600, 995, 1005, 995},
		{"executed after a jump forward", 600, 1700, 1105, 1100},
		{"a time that the clock has skipped", 600, 1300, 1005, 1005},
	} {
		jumped := clock{settings: []setting{
			{from: start, rate: 1},
			{from: ms(1000), offset: c.jump * time.Millisecond, rate: 1},
		}}
		if got := jumped.real(ms(c.shown), ms(c.arrival)); !got.Equal(ms(c.want)) {
			t.Errorf("%s: at %s, want %s", c.name, got.Sub(start), c.want*time.Millisecond)
		}
	}
}
