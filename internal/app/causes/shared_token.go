package causes

import (
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// lateSharedRelease applies if a request has outlasted its lease, and then releases the lock with the token of the next
// request at the same replica. It needs no damage, like any other release of another's lock.
//
//	w1   acquire t1  lease ends              release t2
//	w2                           acquire t2              work
func lateSharedRelease(f *facts.Facts) *Evidence {
	if !f.Shared || holdersAreUncertain(f) {
		return nil
	}
	for _, late := range f.Holds {
		h := f.Successor(late)
		if late.Ending != facts.Expired || h == nil || h.Token == late.Token || f.LockOf(h).HandedOver {
			continue
		}
		if release := f.AfterEnd(late, func(event int) bool { return releasesWithToken(f, event, h) }); release >= 0 {
			evidence := at(release, "w%d outlasted its lease, and then sent a release of %s with the token of w%d.",
				late.Worker, h.Key, h.Worker)
			evidence.Related, evidence.StandsAlone = []int{late.Acquire, h.Acquire}, true
			evidence.Fix = "Create a lock object for each request, so that each keeps its own token."
			return evidence
		}
	}
	return nil
}

// releasesWithToken reports whether another worker's request has ended a hold with the holder's token. It also counts
// if the request is the holder's own release, and has come too late only because Redis lacked the script.
func releasesWithToken(f *facts.Facts, request int, h *facts.Hold) bool {
	switch e := &f.Events[request]; h.Ending {
	case facts.HandedBack:
		return request == h.End
	case facts.Released:
		return e.Got(trace.NoScript) && len(e.Tokens) > 0 && e.Equals(&f.Events[h.End])
	}
	return false
}
