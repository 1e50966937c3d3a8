// Package flawed has one small lock with many optional flaws. Each flaw is the lack of what one Fix line advises, so
// the lock without it is the lock that has followed that advice.
package flawed

import (
	"time"

	"github.com/holdfast-io/holdfast/impl"
)

// Flaw selects the one flaw of a lock.
type Flaw int

// The flaws of an acquire.
const (
	None Flaw = iota
	// CounterExpires lets the counter of the fencing tokens expire.
	CounterExpires
	// TrustsResentRefusal takes its own key for another's when the client library has sent the request again.
	TrustsResentRefusal
	// ScriptOverwrites takes the lock with a script that does not look at the key.
	ScriptOverwrites
	// SendsTimeOfDay sends the end of the lease by the client's clock.
	SendsTimeOfDay
	// RetriesWithSameToken retries an attempt with a token whose delete is still under way.
	RetriesWithSameToken
	// StaysBusy refuses every acquire after one has failed with an error.
	StaysBusy
	// WaitsPastDeadline waits without the caller's context.
	WaitsPastDeadline
	// NoTimeout waits for a reply without any timeout.
	NoTimeout
	// PollsFast waits a millisecond between its attempts.
	PollsFast
	// NoElapsedCheck accepts a majority however long it took.
	NoElapsedCheck
	// OwnerIsObject lets every thread of a lock object enter again.
	OwnerIsObject
	// NoHoldCount does not recognize its holder.
	NoHoldCount
	// CountExpires gives the hold count a shorter TTL than the lock.
	CountExpires
	// TokenInASet stores its token where the trace does not read it.
	TokenInASet
	// SubscribesLate waits for a message without asking again after it has subscribed.
	SubscribesLate
	// StaysWithPrimary asks the sentinels for the primary only once.
	StaysWithPrimary
)

// The flaws of an extend, a renewal, and the end that a lease reports.
const (
	EndNeverSet Flaw = iota + StaysWithPrimary + 1
	EndNeverAdvances
	NoDriftAllowance
	ExtendsOtherKey
	ExtendNeedsAllNodes
	// ScriptExtendsAny sets the expiry with a script that does not compare the token.
	ScriptExtendsAny
	// FailedExtendDeletes cleans up after an error as an acquire does.
	FailedExtendDeletes
	// ExtendsByAnything passes any duration to PEXPIRE.
	ExtendsByAnything
	NeverRenews
	RenewsAtExpiry
	RenewsInCallersContext
	// NoTimer notifies its holder only of a refused renewal, and NeverNotifies of nothing.
	NoTimer
	NeverNotifies
)

// The flaws of a release.
const (
	ReleasesOtherKey Flaw = iota + NeverNotifies + 1
	ReleasesInCallersContext
	// ReleaseCrossesSlots also writes a key that has no hash tag.
	ReleaseCrossesSlots
	// ReleaseScriptFails calls DEL without a key.
	ReleaseScriptFails
	// ScriptDeletesAny deletes with a script that does not compare the token.
	ScriptDeletesAny
	// ConditionMatchesAny deletes with a DELEX whose condition is true of every token.
	ConditionMatchesAny
	// ReleasesOneNode reports success once the first node has confirmed.
	ReleasesOneNode
	ReleaseHidesError
	// ReleaseReadsNull fails as a Python lock does that decodes the value of a missing key.
	ReleaseReadsNull
	DeletesInMinHold
)

// Design is what a lock offers, with or without its flaw. The zero value tries SET NX once on one node.
type Design struct {
	// Ability is at most one of fence, extend, extend-for and renews. The last also notifies its holder of a loss.
	Ability string
	// Until makes an extended lease report its end, and Silent keeps a renewed one from notifying.
	Until, Silent bool
	// Poll, if positive, makes an acquire wait, and is the time between its attempts.
	Poll time.Duration
	// Subscribes makes a waiter subscribe after its first refusal, so that a release ends its time between attempts.
	Subscribes bool
	// Resends lets the client library repeat a request, and Retries makes an acquire try again after an error.
	Resends, Retries bool
	// Recreates makes an extend or a renewal set a key that is gone.
	Recreates bool
	// ReadsFirst makes a release read the key before its script.
	ReadsFirst bool
	// Reentrant counts nested holds.
	Reentrant bool
	Quorum    bool
	MinHold   time.Duration
}

// drift is the share of the TTL that a lease allows for the drift of clocks.
const drift = 0.05

// Spec returns the lock of this design that has a flaw.
func (d Design) Spec(flaw Flaw) impl.Spec {
	s := impl.Spec{
		Name: "flawed", Quorum: d.Quorum, MinHold: d.MinHold, Drift: drift,
		New: func(env impl.Env) (impl.Lock, error) { return open(env, d, flaw), nil },
	}
	if d.Ability != "" {
		s.Abilities = []string{d.Ability}
	}
	if d.Until {
		s.Abilities = append(s.Abilities, impl.AbilityUntil)
	}
	if d.Ability == impl.AbilityRenews && !d.Silent {
		s.Abilities = append(s.Abilities, impl.AbilityLost)
	}
	if flaw == NeverRenews {
		s.Abilities = nil
	}
	if d.Reentrant {
		s.Promises.Reentrant = "yes"
	}
	return s
}
