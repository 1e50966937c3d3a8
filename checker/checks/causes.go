package checks

import (
	"slices"
	"strings"
)

// inOrder are the checks from causes to what they lead to, and leads what each of them
// may lead to. Who deletes another's key lets a third one in, and then a write is lost:
// that is one mistake, told once. A kind that is another sort of cause than the rest of its
// check has a place of its own.
var (
	inOrder = []string{
		Assumptions, Conduct, Independence, Ownership, TTL, Validity, Renewal, stillRuns, neverAsked, Answers, Continuity, LossNotice, Lease,
		Exclusion, Fencing, Updates, Linearizability, Orphans, Liveness, Deadline, Order, Load, "leaks", Coverage,
	}
	harm  = []string{Exclusion, Fencing, Updates, Linearizability}
	leads = map[string][]string{
		Conduct:      inOrder[2:],
		Independence: inOrder[3:],
		Ownership:    append([]string{Renewal, Answers, Continuity, LossNotice, Lease, Orphans, Liveness}, harm...),
		TTL:          append([]string{Ownership, Validity, Renewal, Answers, Continuity, LossNotice, Lease, Orphans, Liveness}, harm...),
		Validity:     harm,
		Renewal:      append([]string{Continuity, LossNotice, Lease}, harm...),
		Answers:      append([]string{Continuity, Orphans, Liveness}, harm...),
		Continuity:   append([]string{Lease}, harm...),
		LossNotice:   harm,
		Lease:        append([]string{LossNotice}, harm...),
		Exclusion:    {Fencing, Updates, Linearizability},
		Fencing:      {Updates, Linearizability},
		Updates:      {Linearizability},
		Orphans:      {Liveness},
		neverAsked:   append([]string{Answers, Continuity, LossNotice, Orphans, Liveness}, harm...),
		stillRuns:    {Answers, LossNotice, Orphans, Liveness},
	}
)

// stillRuns is a renewer that nobody has ended: it keeps the keys of dead leases alive.
const stillRuns = Load + ": after-release"

// neverAsked is a grant that the servers did not make. It explains the wrong answers that follow.
const neverAsked = Lease + ": never-there"

// CausesFirst compares two violations, as "check: kind", by which of them is nearer to a
// cause.
func CausesFirst(a, b string) int {
	return slices.Index(inOrder, placeOf(a)) - slices.Index(inOrder, placeOf(b))
}

// LeadsTo says whether what one violation tells may be the reason for another.
func LeadsTo(a, b string) bool {
	if b == neverAsked { // it has the causes of any other violation of its check
		b = Lease
	}
	return slices.Contains(leads[placeOf(a)], placeOf(b))
}

// placeOf is what stands for a violation in the order.
func placeOf(name string) string {
	if slices.Contains(inOrder, name) {
		return name
	}
	check, _, _ := strings.Cut(name, ": ")
	return check
}
