package checks

import (
	"slices"
	"strings"
)

// causalOrder lists the checks from causes to effects, and consequences maps each to those that
// it can lead to. Deleting another client's key lets a third client in, and then a write is lost:
// that is one bug, reported once. A kind whose causal role differs from the rest of its check
// has its own entry.
var (
	causalOrder = []string{
		Assumptions, Conduct, Independence, Ownership, missingExpiry, TTL, Validity, Renewal, leakedRenewer,
		phantomGrant, Answers, Continuity, LossNotice, Lease,
		Exclusion, Fencing, Updates, Linearizability, Orphans, failingRelease,
		endlessCall, Liveness, Deadline, Order, Load, "leaks", Coverage,
	}
	harm         = []string{Exclusion, Fencing, Updates, Linearizability}
	consequences = map[string][]string{
		Conduct:        causalOrder[2:],
		Independence:   causalOrder[3:],
		Ownership:      append([]string{Renewal, Answers, Continuity, LossNotice, Lease, Orphans, Liveness}, harm...),
		TTL:            append([]string{Ownership, Validity, Renewal, Answers, Continuity, LossNotice, Lease, Orphans, Liveness}, harm...),
		missingExpiry:  {Ownership, Linearizability, Orphans, Liveness},
		Validity:       harm,
		Renewal:        append([]string{Continuity, LossNotice, Lease}, harm...),
		Answers:        append([]string{Continuity, Orphans, Liveness}, harm...),
		Continuity:     append([]string{Lease}, harm...),
		LossNotice:     harm,
		Lease:          append([]string{LossNotice}, harm...),
		Exclusion:      {Fencing, Updates, Linearizability},
		Fencing:        {Updates, Linearizability},
		Updates:        {Linearizability},
		Orphans:        {failingRelease, Liveness},
		failingRelease: {Answers, Liveness},
		phantomGrant:   append([]string{Answers, Continuity, LossNotice, Orphans, Liveness}, harm...),
		leakedRenewer:  {Answers, LossNotice, Orphans, Liveness},
	}
)

// missingExpiry is a key without a TTL. It can keep the lock taken, as keptKey does, but it ends no lease.
const missingExpiry, keptKey = TTL + ": no-ttl", Answers + ": no-but-kept"

// leakedRenewer is a renewer that was never stopped: it keeps the keys of ended leases alive.
const leakedRenewer = Load + ": after-release"

// failingRelease is a release that never succeeds. If it also leaves its key, the orphans check knows why.
const failingRelease = Answers + ": never-releases"

// endlessCall is a call that never returns. It comes before the wait of a client that it blocks.
const endlessCall = Deadline + ": never-returned"

// phantomGrant is a grant that the servers did not make. It explains the wrong answers that follow.
const phantomGrant = Lease + ": never-there"

// CausesFirst compares two violations, each named "check: kind", so that causes sort before
// their effects.
func CausesFirst(a, b string) int {
	return slices.Index(causalOrder, causalKey(a)) - slices.Index(causalOrder, causalKey(b))
}

// LeadsTo reports whether violation a may be the cause of violation b.
func LeadsTo(a, b string) bool {
	if b == phantomGrant { // same causes as any other violation of its check
		b = Lease
	}
	if b == failingRelease && LeadsTo(a, Answers) || a == missingExpiry && b == keptKey {
		return true
	}
	return slices.Contains(consequences[causalKey(a)], causalKey(b))
}

// causalKey returns a violation's entry in causalOrder: its full name if listed, or else its check.
func causalKey(name string) string {
	if slices.Contains(causalOrder, name) {
		return name
	}
	check, _, _ := strings.Cut(name, ": ")
	return check
}
