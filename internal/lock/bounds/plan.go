package bounds

import (
	"slices"
	"time"
)

// setup is what precedes the hold. With several nodes the hold always has a bare majority, which is not a
// fault: contention alone produces it.
type setup int

const (
	freeLock setup = iota
	// afterRefusal and afterOwnHold supply a clean-up that can arrive late, within the hold.
	afterRefusal
	afterOwnHold
)

// point is a moment of the hold. It is resolved by a run without faults, so that a plan stays
// meaningful when a bound changes.
type point int

const (
	atVote        point = iota // the pivot has voted, and the reply is unread
	afterVote                  // the reply has left
	atGrant                    // the acquire returns
	beforeRenewal              // just before the first renewal
	atRenewal                  // the pivot has executed it, and the reply is unread
	afterRenewal
	atWrite   // the holder has checked its lease for the last time
	atCleanup // a command from before the hold
	inWork    // a phase of the work
)

// phases divide a TTL. If a lock's renewals cannot be seen, faults strike at each phase instead.
const phases = 16

// maxCleanups limits the commands from before the hold that are delayed. A waiter repeats the same few.
const maxCleanups = 4

// placement is where and how one fault strikes. Its size comes from the bounds.
type placement struct {
	fault Fault
	point point
	// index selects one of the renewals, or of the points of the kind atCleanup.
	index int
	// followUp, counted from 1, selects a request of the first renewal after its first one.
	followUp int
	// member, counted from 1, is the first member of an ensemble that crashes. Zero is its leader.
	member int
	// phase, counted from 1, is when an inWork fault strikes, or when the work before an atWrite fault ends.
	phase int
	// justInTime shortens the fault to the longest that the acquire survives. A longer one makes the
	// client discard its vote, and may do less harm.
	justInTime bool
	// cut applies to a cut-off.
	cut cutEffect
	// untilExpiry keeps nodes down until the lease is over, which no renewal can prevent.
	untilExpiry bool
	// onReplicas steps the clocks of the replicas, not of the primary.
	onReplicas bool
}

// cutEffect is what a cut-off does to the messages of the holder.
type cutEffect int

const (
	// holdsBack delivers a message when the cut-off ends, as TCP does by retransmitting it.
	holdsBack cutEffect = iota
	drops               // calls time out
	resets              // calls fail at once
)

// plan is a set-up with faults of different kinds.
type plan struct {
	setup      setup
	placements []placement
}

// delaysWrite reports whether a fault strikes between the holder's last check and its write.
func (p plan) delaysWrite() bool {
	return slices.ContainsFunc(p.placements, func(at placement) bool { return at.point == atWrite })
}

// faults lists the kinds of fault that the bounds allow.
func (b Bounds) faults() []Fault {
	var faults []Fault
	for _, f := range []Fault{FaultLateMessage, FaultPause, FaultClockStep, FaultCutOff, FaultCrash, FaultFailover} {
		if b.size(f) > 0 || f == FaultCrash && b.Crash.Nodes > 0 {
			faults = append(faults, f)
		}
	}
	return faults
}

// delaysHolder reports whether a fault makes a hold or a renewal take longer.
func (f Fault) delaysHolder() bool {
	return f == FaultPause || f == FaultCutOff || f == FaultLateMessage
}

// size returns the bound of a fault. That of a crash is its least downtime.
func (b Bounds) size(f Fault) time.Duration {
	return map[Fault]time.Duration{
		FaultLateMessage: b.LateMessage, FaultPause: b.Pause, FaultClockStep: b.ClockStep.By, FaultCutOff: b.CutOff,
		FaultCrash: b.Crash.DownAtLeast, FaultFailover: b.Failover.Lag,
	}[f]
}

// placementsOf lists where a kind of fault may strike in a hold, the most harmful places first. It omits
// those that another dominates: a pause in the middle of the work adds nothing, because the work is a
// timer, and a late read does no more than a late write.
func placementsOf(fault Fault, calm *timeline, d deployment) []placement {
	var all []placement
	add := func(isPossible bool, placements ...placement) {
		if !isPossible {
			return
		}
		for _, at := range placements {
			at.fault = fault
			all = append(all, at)
		}
	}
	atEachRenewal := func(placements ...placement) {
		for i := range calm.aimedRenewals() {
			for _, at := range placements {
				at.index = i
				add(true, at)
			}
		}
		for i := range calm.followUps {
			for _, at := range placements { // a pause or a cut-off between two requests begins at the first
				at.followUp = i + 1
				add(at.point == atRenewal || fault == FaultLateMessage, at)
			}
		}
	}
	hasVote, renews := calm.vote != nil, len(calm.renewals) > 0
	mayRenew := renews || !hasVote // a trace that lacks the vote would also lack a renewal
	switch fault {
	case FaultPause, FaultLateMessage:
		add(true, placement{point: atWrite})
		atEachRenewal(placement{point: beforeRenewal}, placement{point: atRenewal})
		add(hasVote, placement{point: atVote}, placement{point: atVote, justInTime: true})
	case FaultClockStep:
		add(true, placement{point: atGrant})
		add(renews, placement{point: afterRenewal})
		add(d.topology.Replicates(), placement{point: atGrant, onReplicas: true})
	case FaultCutOff:
		atEachRenewal(
			placement{point: beforeRenewal, cut: drops}, placement{point: beforeRenewal, cut: resets},
			placement{point: beforeRenewal}, placement{point: atRenewal}, placement{point: atRenewal, cut: drops},
		)
		add(true, placement{point: atGrant, cut: resets})
		add(hasVote, placement{point: atVote}, placement{point: atVote, justInTime: true})
		add(hasVote, placement{point: atVote, cut: drops}, placement{point: atVote, cut: resets})
		add(hasVote, placement{point: atVote, cut: resets, justInTime: true})
	case FaultCrash:
		add(true, placement{point: afterVote})
		add(mayRenew, placement{point: afterVote, untilExpiry: true})
		add(renews && !d.topology.HasLeader(), placement{point: beforeRenewal})
		// Any member may have the holder's connection.
		for member := 1; member <= d.nodes && d.topology.HasLeader(); member++ {
			add(renews, placement{point: beforeRenewal, member: member})
		}
	case FaultFailover:
		add(true, placement{point: atGrant}, placement{point: afterVote}, placement{point: atGrant, justInTime: true})
		add(mayRenew, placement{point: atGrant, untilExpiry: true})
		add(renews, placement{point: afterRenewal})
	}
	for phase := 1; phase <= phases && calm.hidesRenewals(); phase++ {
		add(fault == FaultPause || fault == FaultLateMessage, placement{point: atWrite, phase: phase})
		add(fault == FaultCutOff, placement{point: inWork, phase: phase, cut: drops})
	}
	return all
}

// plansOf lists every plan of a set-up with exactly n faults. calm is that set-up's run without faults.
func plansOf(su setup, n int, b Bounds, calm *timeline, d deployment) []plan {
	var plans []plan
	var extend func(chosen []placement, faults []Fault)
	extend = func(chosen []placement, faults []Fault) {
		if len(chosen) == n {
			plans = append(plans, plan{setup: su, placements: slices.Clone(chosen)})
			return
		}
		for i, fault := range faults {
			for _, at := range placementsOf(fault, calm.given(chosen), d) {
				if isCompatible(su, chosen, at) {
					extend(append(chosen, at), faults[i+1:])
				}
			}
		}
	}
	if su == freeLock {
		extend(nil, b.faults())
		return plans
	}
	for i := range min(len(calm.earlier), maxCleanups) {
		late := placement{fault: FaultLateMessage, point: atCleanup, index: i}
		extend([]placement{late}, b.faults()[1:]) // the late message is the first kind
	}
	return plans
}

// isCompatible reports whether a placement can add anything to those already chosen.
func isCompatible(su setup, chosen []placement, at placement) bool {
	if at.phase > 0 {
		return !slices.ContainsFunc(chosen, func(other placement) bool { return other.phase > 0 })
	}
	if at.point != atVote {
		return true
	}
	// A pause at the vote overlaps with another fault there, and does not add to it.
	overlaps := func(other placement) bool {
		return other.point == atVote && (other.fault == FaultPause || at.fault == FaultPause)
	}
	// Any fault at the vote would move the grant at which a late clean-up is aimed.
	return su == freeLock && !slices.ContainsFunc(chosen, overlaps)
}
