package facts

import (
	"math"
	"slices"
	"time"
)

// TTLTolerance bounds the deviation from the requested TTL to TTL/TTLTolerance, which leaves
// room for a lock that subtracts its own allowance.
const TTLTolerance = 20

// Waited reports whether a key's TTL is short because a fault delayed the command. An absolute
// expiry (PXAT, EXAT, PEXPIREAT), possibly inside a script, is one TTL after the request was
// created, whenever it arrives:
//
//	3    c1 makes a renewal, "until 13", and is paused before it sends it
//	6    it goes on; the command leaves 7, and the lease is longer than before
//
// A request cannot predate its acquire, and a renewal that shortens the lease is never excused.
func (f *Facts) Waited(s *Touch, a *Acquisition) bool {
	made := s.T - int64(Millis(f.History.Header.TTL.Milliseconds()-s.PTTL))
	if made < a.Invoked || !s.Made() && s.Moved < 0 {
		return false
	}
	return f.Impaired(made, s.T, func(x *Fault) bool {
		// A request is delivered as soon as a halting fault ends.
		gone := slices.Contains(haltingFaults, x.Fault) && After(x.Ends(), f.History.Header.TTL/TTLTolerance) < s.T
		return !gone && (x.Hits(s.Client, s.Node) || x.DelaysRequest(s.Client, s.Node))
	})
}

// Millis returns n milliseconds, saturating on overflow: a server accepts a TTL of hundreds of
// millions of years.
func Millis(n int64) time.Duration {
	const most = math.MaxInt64 / int64(time.Millisecond)
	if n > most {
		return math.MaxInt64
	}
	return time.Duration(max(n, -most)) * time.Millisecond
}
