package judge

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/impl"
)

// Waiver specifies where an exempt violation does not count, whatever the severity threshold. The
// fault search injects faults that no lock survives, so those must not fail it; a scenario
// that a user selects by name is held to the threshold alone, unless the violation is harmless.
type Waiver int

// The waivers, narrowest first.
const (
	NotWaived     Waiver = iota
	InSuiteSearch        // in the bounded search of a suite, but not in a full exploration
	InSearch             // in every search
	Everywhere           // in every search and scenario, because nothing was harmed
	Omitted              // in every search, which does not list it either
)

// Exemption is a rule that explains why a violation is not a bug in the lock.
type Exemption struct {
	// Name is stored in [checker.Found.Exemption].
	Name     string
	Severity checks.Severity
	Waiver   Waiver
	// Title replaces the title of the violation's kind unless it is empty.
	Title  string
	Reason string

	// servers is true if the servers caused the violation.
	servers bool
	applies func(violation) bool
}

// failsFast names the only exemption for refusals that no key on a server explains.
const failsFast = "fails-fast"

// untilExpiry names the exemption for a key that a fault or a timeout has left.
const untilExpiry = "until-expiry"

// undetermined names the exemption for a violation of which the history cannot show the cause.
const undetermined = "undetermined"

// exemptions is the complete list. The first rule that applies wins.
var exemptions = []Exemption{{
	Name: "invalid-ttl", Severity: checks.Limit, Waiver: Omitted,
	Title:   "the lock accepts a TTL that no lease can have",
	Reason:  "with a TTL below one millisecond a lock may refuse every acquire or use a TTL of its own",
	applies: followsFromInvalidTTL,
}, {
	Name: "no-retries", Severity: checks.Limit, Waiver: Omitted,
	Title:   "with a retry count below one the lock is never granted",
	Reason:  "a lock that never grants anything has refused the retry count, if late",
	applies: func(v violation) bool { return v.NoRetries && v.Kind == checker.NoGrant && !v.granted },
}, {
	Name: "shortened-ttl", Severity: checks.Limit, Waiver: Omitted,
	Title:   "with a TTL far below its usual one, a waiter sleeps for too long between two attempts",
	Reason:  "the run has shortened the TTL, and the same sleep is within the bound at the usual TTL",
	applies: pollsForUsualTTL,
}, {
	Name: "hash-tag", Severity: checks.Limit,
	Title:   "in a Redis Cluster the lock works only if its name has a hash tag, as in {orders}",
	Reason:  "its keys are otherwise in different slots; every acquire then fails with CROSSSLOT, so no harm goes unnoticed",
	applies: func(v violation) bool { return v.Kind == checker.NoGrant && !v.granted && v.crossesSlots() },
}, {
	Name: "clock-jump", Severity: checks.Limit, Waiver: InSearch, servers: true,
	Title:   "a jump of the server's clock ends a lease early",
	Reason:  "leases expire by the server's clock; no lock survives a jump on its only node or on a majority",
	applies: func(v violation) bool { return v.byServers() && v.byClock() && v.BeyondTolerance(v.servers.Acts) },
}, {
	Name: "data-loss", Severity: checks.Limit, Waiver: InSearch, servers: true,
	Title:   "a server that loses its data (restart, failover, flush) admits a second holder",
	Reason:  "no lock survives the loss of its key on its only node or on a majority",
	applies: func(v violation) bool { return v.byServers() && v.BeyondTolerance(v.servers.Acts) },
}, {
	Name: "vote-loss", Severity: checks.Limit, servers: true,
	Title:   "one node that loses its data or whose clock jumps can break a bare majority",
	Reason:  "Redlock assumes that clocks do not jump, and that a node syncs every write or stays down for a TTL",
	applies: violation.byServers,
}, {
	Name: "connection-loss", Severity: checks.Limit, Waiver: InSearch,
	Title:   "the lock is held by a connection: if that breaks or stops answering, a second holder is admitted at once",
	Reason:  "a subscription or an advisory lock has no lease during which its holder could notice the loss",
	applies: violation.lostConnection,
}, {
	Name: "notice-after-data-loss", Severity: checks.Limit, Waiver: InSuiteSearch,
	Title:   "after a server loses the key, the holder is told only when its lease ends",
	Reason:  "once the key is gone a second client can acquire it, however soon the holder is told",
	applies: func(v violation) bool { return v.Kind == checker.LateNotice && !v.ignoredRefusal() && v.citeServers() },
}, {
	Name: "write-after-check", Severity: checks.Limit, Waiver: InSearch,
	Title:  "no fencing token: a holder that is paused after checking its lease writes late",
	Reason: "the holder checked its lease before the pause; only a resource that checks fencing tokens can reject its write",
	applies: func(v violation) bool {
		if v.has(impl.AbilityFence) || !v.notifies() {
			return false
		}
		if v.check == checks.Updates {
			return !v.followsBug() && v.pausePast() != nil
		}
		pause := v.pausePast()
		return pause != nil && !v.has(impl.AbilityUntil) && v.PausedAfterWork(pause)
	},
}, {
	Name: "fenced-write", Severity: checks.Limit, Waiver: Everywhere,
	Title:  "a holder that is paused past its lease continues, but its fencing token keeps it from doing harm",
	Reason: "a loss notification cannot reach a paused holder, and the resource accepted no stale write",
	applies: func(v violation) bool {
		isFenced := v.has(impl.AbilityFence) && v.has(impl.AbilityLost) && !v.has(impl.AbilityUntil)
		return v.isOverrun() && isFenced && v.didNoDamage() && v.pausePast() != nil
	},
}, {
	Name: "no-renewal", Severity: checks.Limit,
	Title:   "no renewal: work or a pause that outlasts the TTL is unprotected",
	Reason:  "the lock neither renews its lease nor reports its end, so the holder cannot know that it is over",
	applies: func(v violation) bool { return v.isOverrun() && !v.notifies() && !v.renews() },
}, {
	Name: "paused-holder", Severity: checks.Limit,
	Title:   "a holder that is paused past its lease continues as if it held the lock",
	Reason:  "no lease survives a pause longer than itself, unless the lock reports its end in advance",
	applies: func(v violation) bool { return v.isOverrun() && !v.has(impl.AbilityUntil) && v.pausePast() != nil },
}, {
	Name: "pending-write", Severity: checks.Limit,
	Title:  "a holder that waits for its write cannot notice that its lease has ended",
	Reason: "the write was sent within the lease, and no loss notification can take it back",
	applies: func(v violation) bool {
		return v.isOverrun() && v.has(impl.AbilityLost) && !v.has(impl.AbilityUntil) && v.awaitedWrite()
	},
}, {
	Name: undetermined, Severity: checks.Limit, Waiver: InSearch,
	Title: "cause unknown: a server's fault may explain it, but no trace shows whether it does",
	Reason: "the lock is neither accused nor cleared: unless the scenario expects the violation, " +
		"its run has an unknown check named cause",
	applies: func(v violation) bool { return v.cite(v.servers.Doubt) },
}, {
	Name: "no-notification", Severity: checks.Limit,
	Title:   "no loss notification: a holder that cannot renew keeps working after its lease",
	Reason:  "a fault kept the lock from renewing, and it has no way to tell its holder",
	applies: func(v violation) bool { return v.isOverrun() && !v.notifies() && v.couldNotRenew() },
}, {
	Name: "slow-grant", Severity: checks.Limit,
	Title:  "a reply that takes longer than the TTL grants a lease that has already ended",
	Reason: "to a holder that is not told when its lease ends, this is the same as a pause just after the grant",
	applies: func(v violation) bool {
		return v.Kind == checker.OverAtGrant && !v.has(impl.AbilityUntil) && (v.Quorum() <= 1 || v.pausedInAcquire())
	},
}, {
	Name: "expired-grant", Severity: checks.Availability,
	Reason:  "the holder is told when its lease ends, and so knows that it holds nothing",
	applies: func(v violation) bool { return v.Kind == checker.OverAtGrant && v.has(impl.AbilityUntil) },
}, {
	Name: "unfenced-write", Severity: checks.Limit,
	Title:  "a write that is sent or arrives after its lease overwrites the next holder's",
	Reason: "only a resource that checks fencing tokens can reject a late write",
	applies: func(v violation) bool {
		return v.check == checks.Updates && !v.followsBug() && !v.escapedFencing() && v.wroteLate()
	},
}, {
	Name: "lock-order", Severity: checks.Limit,
	Title:   "callers that take two locks in opposite orders wait for each other",
	Reason:  "the order of acquisition is the caller's choice",
	applies: func(v violation) bool { return v.Kind == checker.Deadlock && len(v.Locks) > 1 },
}, {
	Name: "fast-polling", Severity: checks.Availability,
	Title:   "a waiter polls every millisecond or two",
	Reason:  "it is slow enough to pause between attempts, but each waiter costs the server hundreds of commands a second",
	applies: func(v violation) bool { return v.Kind == checker.Storm && v.Polls },
}, {
	Name: failsFast, Severity: checks.Availability,
	Title:   "after a fault, acquire fails for a while without asking the server",
	Reason:  "a circuit breaker or a delay before reconnecting keeps a client from a free lock, but the client recovers by itself",
	applies: recoversFromFailingFast,
}, {
	Name: "unacknowledged-key", Severity: checks.Availability, Waiver: InSuiteSearch,
	Reason:  "a single vote blocks nobody, and an owner that is a connection cannot clean up after losing it",
	applies: func(v violation) bool { return (v.Quorum() > 1 || v.Sessions) && v.missedReply() },
}, {
	Name: untilExpiry, Severity: checks.Availability,
	Reason:  "after a fault or a timeout the lock is unavailable, but only until its key expires",
	applies: violation.blockedUntilExpiry,
}}

// Exemptions returns the table of exemptions.
func Exemptions() []Exemption { return slices.Clone(exemptions) }

// ExemptionOf returns the exemption that was applied to a violation, or nil.
func ExemptionOf(v checker.Found) *Exemption {
	return exemptionWhere(func(e *Exemption) bool { return e.Name == v.Exemption })
}

func findExemption(v violation) *Exemption {
	e := exemptionWhere(func(e *Exemption) bool {
		v.Because = nil // a rule cites its evidence as it finds it
		return e.applies(v)
	})
	if e == nil {
		v.Because = nil
	}
	return e
}

func exemptionWhere(match func(*Exemption) bool) *Exemption {
	for i := range exemptions {
		if match(&exemptions[i]) {
			return &exemptions[i]
		}
	}
	return nil
}

// Waived reports whether a violation has an exemption with at least the given waiver.
func Waived(v checker.Found, least Waiver) bool {
	e := ExemptionOf(v)
	return e != nil && e.Waiver >= least
}

// harmless reports whether a violation is waived in every run.
func harmless(v checker.Found) bool {
	e := ExemptionOf(v)
	return e != nil && e.Waiver == Everywhere
}

func isBug(v checker.Found) bool { return v.Severity == checks.Bug }

// followsFromInvalidTTL reports whether some reasonable treatment of an invalid TTL explains
// the violation.
func followsFromInvalidTTL(v violation) bool {
	if !v.InvalidTTL {
		return false
	}
	switch v.check {
	case checks.Load, checks.Deadline:
		return false
	case checks.Liveness:
		// A lock that deducts its round trip from so short a lease grants it only now and then.
		isShorterThanRoundTrip := v.History.Header.TTL < time.Millisecond
		return v.Kind == checker.NoGrant && (!v.granted || isShorterThanRoundTrip)
	case checks.TTL:
		return v.Kind != checker.NoTTL && v.Kind != checker.Gone
	case checks.Exclusion, checks.Updates:
		return !v.isBroken
	}
	return true
}
