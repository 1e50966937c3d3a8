package realnet

import (
	"testing"
	"time"
)

func TestClockIsFrozenDuringStops(t *testing.T) {
	zero := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	var clock Clock
	clock.Stop(zero.Add(10*time.Second), 10*time.Second)
	clock.Stop(zero.Add(15*time.Second), 10*time.Second)
	for _, c := range [][2]time.Duration{{5, 5}, {12, 10}, {24, 10}, {30, 15}} {
		if got := clock.Tick(zero.Add(c[0] * time.Second)).Sub(zero).Round(time.Second); got != c[1]*time.Second {
			t.Errorf("after %d s the clock shows %v, want %d s", c[0], got, c[1])
		}
	}
}
