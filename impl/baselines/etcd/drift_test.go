//go:build !small

package etcd

import (
	"testing"
	"time"
)

func TestDriftFollowsTheTTL(t *testing.T) {
	for ttl, want := range map[time.Duration]float64{
		time.Millisecond: 0.85, time.Second: 0.85, 3 * time.Second: 0.51, 10 * time.Second: 0.39, time.Hour: 0.34,
	} {
		if got := Drift(ttl); got != want {
			t.Errorf("Drift(%v) = %v, want %v", ttl, got, want)
		}
	}
}
