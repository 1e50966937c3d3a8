package app

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// leaseEnded applies if a lease ended while somebody relied on it.
func (v evidence) leaseEnded() *cause {
	for _, h := range v.holds {
		if c := v.leaseEnding(h); c != nil {
			return c
		}
	}
	return v.otherKeyExpired()
}

func (v evidence) leaseEnd(h *hold) string {
	return fmt.Sprintf("w%d's lease of %s ended at %.3fs", h.worker, v.shown(h.key), h.to.Seconds())
}

func isSucceeded(h *hold, holds []*hold) bool {
	return slices.ContainsFunc(holds, func(o *hold) bool { return o.sameLock(h) && o.from >= h.to })
}

// leaseEnding is leaseEnded for one hold.
func (v evidence) leaseEnding(h *hold) *cause {
	if h.how != expired && h.how != takenOver || v.wasTakenEarly(h) {
		return nil
	}
	lock, fault, ended, succeeded := v.lockOf(h), v.Plan.Fault, v.leaseEnd(h), isSucceeded(h, v.holds)
	active := v.afterLoss(v.Trace, h, func(i int) bool { return v.isWork(v.Trace, i) })
	proven := v.afterLoss(v.Trace, h, func(i int) bool { return v.isWork(v.Trace, i) && (v.Events[i].Write || v.Events[i].Kind == Output) })
	if guarded := v.afterLoss(v.Trace, h, v.needsLock); guarded >= 0 {
		active, proven = guarded, guarded
	} else if !lock.Released { // a leader that has stepped down does other things
		proven = -1
	}
	if active < 0 {
		active = v.afterLoss(v.Trace, h, func(i int) bool { return !sameSite(v.Trace, i, h.acquire) })
	}
	switch {
	case lock.isThrottle() && (fault == NoFault || v.Plan.For == briefPause): // it is meant to expire
	case lock.Recurrences > 0 && fault == NoFault && !h.isRenewed() && !v.asksAfterLoss(v.Trace, h): // and so is this one
	case !lock.isLease() && fault != NoFault && succeeded:
		return &cause{"marker-expired", h.acquire, ended + ", and the key was set again."}
	case !v.alive(h) || !v.isAcknowledged(h):
	case v.wasPaused(h):
		return &cause{"paused-holder", active, ended + " because it was paused."}
	case v.Plan.hits(h.worker, func(f Fault) bool { return f == SlowCall }):
		return &cause{"slow-call", active, ended + " because it waited for a reply."}
	case active < 0 || !succeeded || h.how == takenOver && fault == NoFault:
	case fault == NoFault && v.rejection(h) != "":
		return &cause{"renewal-fails", active, ended + ", after Redis had answered " + v.rejection(h) + "."}
	case fault == NoFault:
		return &cause{"work-outlasts-lease", active, ended + ", while it was still working."}
	case fault == Election && v.Elected > h.to-h.ttl/2: // it had little or no time to renew
		return &cause{"delayed-holder", active, ended + ", after Redis had no primary."}
	case fault == Outage && v.Elected > h.to-h.ttl/2:
		return &cause{"delayed-holder", active, ended + ", after a server had gone down."}
	case lock.Renewed && proven >= 0 && !fault.delays() && v.Plan.Worker == h.worker && !v.Plan.hasTwoFaults():
		return &cause{"renewal-stops", proven, ended + ", while it was still working. Without the fault it is renewed."}
	default:
		return &cause{"delayed-holder", active, ended + ", while it was still working."}
	}
	return nil
}

// otherKeyExpired applies if a fault has outlasted a key that is no lock, but that the program may rely on.
func (v evidence) otherKeyExpired() *cause {
	if v.Plan.Fault == NoFault || v.Plan.For == briefPause || len(v.profile.Others) == 0 {
		return nil
	}
	holds := findOthers(v.Trace, v.profile)
	for _, h := range holds {
		key := v.profile.Others[keyPattern(h.key)]
		expiry := fmt.Sprintf("w%d's %s expired at %.3fs", h.worker, v.shown(h.key), h.to.Seconds())
		switch {
		case h.how != expired:
		case (key.Role == Heartbeat || key.Role == Status || key.Role == Idle && key.Exclusive) && v.wasPaused(h):
			return &cause{"paused-holder", h.acquire, expiry + " because it was paused."}
		case (key.Role == Marker || key.Role == Throttle && key.Exclusive && v.Plan.Fault.delays()) && isSucceeded(h, holds):
			return &cause{"marker-expired", h.acquire, expiry + ", and the key was set again."}
		}
	}
	return nil
}

// rejected matches the errors that a healthy Redis gives to a faulty script call.
var rejected = regexp.MustCompile(`^(NOSCRIPT|CROSSSLOT|WRONGTYPE|ERR)\b`)

// rejection returns the error of the holder's last request about its lock before the lease ended, or "".
func (v evidence) rejection(h *hold) (code string) {
	for _, e := range v.Events[h.acquire+1:] {
		if e.At < h.to && e.Worker == h.worker && e.Request > 0 && strings.Contains(e.Text, h.key) {
			code = rejected.FindString(e.Reply)
		}
	}
	return code
}

// renewalEnded applies if the lease that the work has outlasted is one that gets renewals.
func (v evidence) renewalEnded() *cause {
	for _, h := range v.holds {
		c := v.leaseEnding(h)
		switch {
		case c == nil:
			continue
		case h.isRenewed():
			c.facts += fmt.Sprintf(" It was last renewed at %.3fs.", h.leases[len(h.leases)-1].from.Seconds())
		case v.lockOf(h).Renewed:
			c.facts += " It was not renewed, although other leases of this lock are."
		default:
			return nil
		}
		return c
	}
	return nil
}

// leaseShortened applies if that lease would have lasted longer without a request of its holder.
func (v evidence) leaseShortened() *cause {
	for _, h := range v.holds {
		if h.how != expired || h.grants != nil || v.leaseEnding(h) == nil || h.leaseEndAt(h.to) < h.to+briefPause {
			continue
		}
		for _, a := range v.Accesses {
			if a.Key == h.key && a.Event >= 0 && v.isDuring(h, a.Event) && a.PTTL >= 0 && a.At+time.Duration(a.PTTL)*time.Millisecond < h.to+replyTime {
				return &cause{"work-outlasts-lease", a.Event, fmt.Sprintf("This request left a TTL of %d ms. %s, while it was still working.", a.PTTL, v.leaseEnd(h))}
			}
		}
	}
	return nil
}

// writeUnderLaterLease applies if the holder of that lease acquires the lock again, and then
// overwrites what another holder has written since it read the data.
func (v evidence) writeUnderLaterLease() *cause {
	for _, x := range v.interleavings() {
		before, after := v.heldAt(v.Trace, x.read.event), v.heldAt(v.Trace, x.write.event)
		if len(before) != 1 || len(after) != 1 || !x.write.writes {
			continue
		}
		if lost := before[0]; lost != after[0] && lost.sameLock(after[0]) && v.leaseEnding(lost) != nil {
			return &cause{"work-outlasts-lease", x.write.event, fmt.Sprintf("%s. It acquired the lock again, and overwrote what w%d had written since its read%s.",
				v.leaseEnd(lost), v.Events[x.between.event].Worker, v.place(x.read.event))}
		}
	}
	return nil
}

// leaseRevived applies if a holder gets its lost lock back by a request that is no acquire, and
// then overwrites what another holder has written in between.
func (v evidence) leaseRevived() *cause {
	for _, x := range v.interleavings() {
		before, after := v.heldAt(v.Trace, x.read.event), v.heldAt(v.Trace, x.write.event)
		if len(before) != 1 || len(after) != 1 || !x.write.writes || v.isExcused() {
			continue
		}
		if a, b := before[0], after[0]; a.how == expired && a.sameLock(b) && a.token == b.token && !sameSite(v.Trace, a.acquire, b.acquire) {
			return &cause{"lease-revived", b.acquire, fmt.Sprintf("%s. This request set the key again, and w%d then overwrote%s what w%d had written.",
				v.leaseEnd(a), a.worker, v.place(x.write.event), v.Events[x.between.event].Worker)}
		}
	}
	return nil
}
