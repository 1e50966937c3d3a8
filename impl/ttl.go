package impl

import (
	"fmt"
	"time"
)

// The bounds of a run's TTL. Below the least, network latency would determine the result.
const (
	LeastTTL = 20 * time.Millisecond
	MostTTL  = 24 * time.Hour
)

// CheckFixedTTL returns an error unless ttl is a valid [Spec.FixedTTL].
func CheckFixedTTL(ttl time.Duration) error {
	if ttl != 0 && (ttl < LeastTTL || ttl > MostTTL) {
		return fmt.Errorf("%v is out of range; use a duration from %v to %v", ttl, LeastTTL, MostTTL)
	}
	return nil
}
