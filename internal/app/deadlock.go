package app

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// deadlock applies if holders wait for each other's locks until a lease or the run ends. Workers
// that give up in time, and release what they have, are not deadlocked.
func (v evidence) deadlock() *cause {
	for _, h := range v.holds {
		end := h.to
		if h.how == stillHeld && !v.profile.Endless && v.Exits[h.worker-1].Stopped {
			end = v.Plan.Stop
		} else if h.how != expired {
			continue
		}
		var facts []string
		for waiter := h; len(facts) < len(v.Plan.Starts); {
			request, wanted := v.waitsFor(waiter, end)
			if wanted == nil {
				break
			}
			facts = append(facts, fmt.Sprintf("w%d held %s and waited for %s", waiter.worker, v.shown(waiter.key), v.shown(wanted.key)))
			if wanted == h {
				until := map[ending]string{expired: "a lease ended", stillHeld: "the run ended"}[h.how]
				return &cause{"deadlock", request, fmt.Sprintf("%s, until %s at %.3fs.", strings.Join(facts, ", while "), until, end.Seconds())}
			}
			waiter = wanted
		}
	}
	return nil
}

// waitsFor returns the hold that a holder has been waiting for at a time, and its first request
// for it. It returns nil unless the holder was free to run, and has done nothing else since.
func (v evidence) waitsFor(h *hold, end time.Duration) (request int, wanted *hold) {
	if !v.lockOf(h).Released || v.Exits[h.worker-1].At < end || v.delayOf(h.worker, h.from, end) > (end-h.from)/10 || !v.isAcknowledged(h) {
		return 0, nil
	}
	for i := h.acquire + 1; i < len(v.Events) && v.Events[i].At < end; i++ {
		e := &v.Events[i]
		switch {
		case e.Worker != h.worker:
		case e.Write && v.requests[i] == "" && e.Answered > 0 && e.Answered < e.At+replyTime: // a blocking pop is a wait
			wanted = nil
		case wanted == nil && e.Thread == v.Events[h.acquire].Thread && slices.Contains(v.refused, i):
			request, wanted = i, v.holdThroughout(i, end)
		}
	}
	if wanted == nil || end-v.Events[request].At < (end-h.from)/2 {
		return 0, nil
	}
	for i := request + 1; i < len(v.Events); i++ { // it must still want the lock
		if e := &v.Events[i]; e.Worker == h.worker && e.At > end-(end-h.from)/10 && v.requests[i] == wanted.key {
			return request, wanted
		}
	}
	return 0, nil
}

// holdThroughout returns another worker's hold of the lock that a request asks for, if it lasts until a time.
func (v evidence) holdThroughout(request int, end time.Duration) *hold {
	for _, h := range v.holds {
		if h.key == v.requests[request] && h.worker != v.Events[request].Worker && h.acquire < request && h.to >= end {
			return h
		}
	}
	return nil
}
