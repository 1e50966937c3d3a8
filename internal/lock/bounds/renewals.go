package bounds

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// This file has what the renewals of a hold mean for the faults that aim at them, and for the end of the work.

// maxFollowUps limits the further requests of one renewal at which faults strike.
const maxFollowUps = 2

// closeCall is how much later a renewal may arrive in another run: latencies vary, a script may not be loaded, and a
// fault may start closer to the renewal than the search aims.
const closeCall = 2 * sameMoment

// readRenewal adds a command of the hold. One renewal may be several, such as a GET and then a PEXPIRE.
func (t *timeline) readRenewal(c command) {
	previous := t.lastOfHold
	t.lastOfHold = c.at
	switch {
	case len(t.renewals) == 0 || c.at-previous > sameMoment:
		t.addRenewal(c)
	case len(t.renewals) == 1 && c.at > previous && len(t.followUps) < maxFollowUps: // a transaction is one request
		t.followUps = append(t.followUps, c)
	}
}

// addRenewal keeps the whole command only if a fault may aim at it.
func (t *timeline) addRenewal(c command) {
	t.renewedAt = append(t.renewedAt, c.moment())
	if len(t.renewals) < maxRequests {
		t.renewals = append(t.renewals, c)
	}
}

// request returns the request of a renewal at which a placement aims.
func (t *timeline) request(at placement) *command {
	if at.followUp > 0 {
		return &t.followUps[at.followUp-1]
	}
	return &t.renewals[at.index]
}

// endOfFirstRenewal returns the last request of the first renewal.
func (t *timeline) endOfFirstRenewal() *command {
	return t.request(placement{followUp: len(t.followUps)})
}

// given returns the hold at which further faults aim, given some of a plan's.
func (t *timeline) given(chosen []placement) *timeline {
	isLateWrite := func(at placement) bool { return at.fault == FaultLateMessage && at.point == atWrite }
	if t.withLateWrite != nil && slices.ContainsFunc(chosen, isLateWrite) {
		return t.withLateWrite
	}
	return t
}

// withRenewalsOf returns a hold that is too short for a renewal, with those that it has while it waits for a late
// write. longer is a hold that lasts as long.
func (t *timeline) withRenewalsOf(longer *timeline) *timeline {
	short, waiting := *t, *t
	waiting.renewals, waiting.renewedAt, waiting.followUps = longer.renewals, longer.renewedAt, longer.followUps
	waiting.requests = min(longer.requests, maxRequests)
	short.withLateWrite = &waiting
	return &short
}

// tryCloseCall returns a near miss if a hold, whose lease was renewed just in time, does harm when it is not. Unlike
// a lease that ends just before the hold, one that misses a renewal stays lost.
func (s *Search) tryCloseCall(ctx context.Context, sc script, harm Harm) (*evidence, error) {
	shorter := sc // faster clocks shorten the lease, also if no fault could be longer
	shorter.bounds.ClockRate = (1+sc.bounds.ClockRate)*(1+2*closeCall.Seconds()/sc.bounds.TTL.Seconds()) - 1
	if _, found, err := s.tryHold(ctx, shorter, harm); !found.isHarm() {
		return nil, err
	}
	why := fmt.Sprintf("a renewal arrives less than %v before the lease ends, and a later one does harm", closeCall)
	return &evidence{script: sc, nearMiss: why}, nil
}

// shorterWork returns the amounts of work below the present one that may do more harm, because they end
// just in time: before the holder gives up, or when its lease is oldest.
func (t *timeline) shorterWork(isWriteLate bool) []time.Duration {
	if t.began == 0 {
		return nil
	}
	var ends []time.Duration
	if t.wrote == 0 {
		ends = append(ends, t.believed-time.Microsecond)
	}
	if isWriteLate && len(t.renewals) > 0 {
		// A renewal leaves the client up to a few round trips before a node executes it.
		for _, renewal := range t.renewals[:t.aimedRenewals()] {
			ends = append(ends, renewal.at-sameMoment)
		}
		ends = append(ends, t.endOfLongestGap()-sameMoment)
	}
	if isWriteLate && t.hidesRenewals() { // its renewals are not visible, and resume when a fault ends
		for _, o := range t.openings {
			ends = append(ends, o.at)
		}
	}
	var work []time.Duration
	for _, end := range ends {
		if w := (end - t.began).Truncate(time.Millisecond); w > 0 && !slices.Contains(work, w) {
			work = append(work, w)
		}
	}
	return work
}

// endOfLongestGap returns the moment of the work at which the lease is oldest by the clock of its node, and is then
// extended. It returns 0 if there is none. What the delay of the write itself does to the lease does not count:
//
//	3.3  a renewal, whose reply is 2s late
//	8.7  the next one ends the longest gap of the work
//	12   the holder pauses before its write, for longer than that gap
func (t *timeline) endOfLongestGap() (end time.Duration) {
	extensions, previous := t.renewedAt, moment{at: t.granted}
	if t.hasLease {
		extensions = t.extensions
	}
	if t.vote != nil {
		previous = t.vote.moment()
	}
	var longest time.Duration
	for _, c := range extensions {
		if t.checked > 0 && c.at > t.checked {
			break
		}
		gap := c.at - previous.at
		if previous.clock != 0 {
			gap = max(gap, c.clock-previous.clock)
		}
		if gap > longest+sameMoment {
			longest, end = gap, c.at
		}
		previous = c
	}
	return end
}
