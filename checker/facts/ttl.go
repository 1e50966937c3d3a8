package facts

import (
	"math"
	"slices"
	"time"
)

// TTLTolerance is how far a TTL may be from what was asked for, as a share:
// a twentieth leaves room for a lock that takes its own allowance off.
const TTLTolerance = 20

// Waited says whether a TTL is short by the time for which a fault held its command
// up. An absolute end (PXAT, EXAT, PEXPIREAT), which a script may hide, is one TTL
// after the request was made, whenever it arrives:
//
//	3    c1 makes a renewal, "until 13", and is paused before it sends it
//	6    it goes on; the command leaves 7, and the lease is longer than before
//
// The request cannot have been made before the acquire, nor a renewal before the
// key's last end was set: a lease that became shorter became shorter.
func (f *Facts) Waited(s *Touch, a *Acquisition) bool {
	made := s.T - int64(Millis(f.History.Header.TTL.Milliseconds()-s.PTTL))
	if made < a.Invoked || !s.Made() && s.Moved < 0 {
		return false
	}
	return f.Struck(made, s.T, func(x *Fault) bool {
		// At the end of a standstill a request goes on its way.
		gone := slices.Contains(standstill, x.Fault) && After(x.Ends(), f.History.Header.TTL/TTLTolerance) < s.T
		return !gone && (x.Hits(s.Client, s.Node) || x.DelaysRequest(s.Client, s.Node))
	})
}

// Millis is n milliseconds, or the longest time that there is: a server keeps a
// TTL of half a thousand million years if a lock asks for it.
func Millis(n int64) time.Duration {
	const most = math.MaxInt64 / int64(time.Millisecond)
	if n > most {
		return math.MaxInt64
	}
	return time.Duration(max(n, -most)) * time.Millisecond
}
