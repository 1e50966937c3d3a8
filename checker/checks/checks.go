// Package checks is the table of holdfast's checks: the name and description of each, the kinds
// of its violations, and their severity. The checker, the scenarios, their schema, the reports
// and the docs all use it.
package checks

import "slices"

// The names of the checks.
const (
	Assumptions     = "assumptions"
	Independence    = "independence"
	Exclusion       = "exclusion"
	Updates         = "updates"
	Fencing         = "fencing"
	Linearizability = "linearizability"
	Lease           = "lease"
	Ownership       = "ownership"
	Continuity      = "continuity"
	Validity        = "validity"
	TTL             = "ttl"
	Orphans         = "orphans"
	LossNotice      = "loss-notice"
	Renewal         = "renewal"
	Answers         = "answers"
	Deadline        = "deadline"
	Order           = "order"
	Load            = "load"
	Liveness        = "liveness"
	Coverage        = "coverage"
	// Conduct covers behavior that aborts a run, such as a panic or a hang. It is not
	// checked on a history, and no scenario expects it.
	Conduct = "conduct"
)

// Check is one row of the table.
type Check struct {
	Name  string
	About string // one line
	// Kinds lists the kinds of violation that a scenario may expect. If there are none,
	// a violation is named after the check.
	Kinds []string
	// Gravity ranks the checks by the harm of a violation; smaller is worse.
	Gravity int
}

// suspicions lists, by check, the kinds that are inferred from the keys on a server. The
// predicted harm may not occur if a lock uses its keys in an unusual way. Nil means all kinds.
var suspicions = map[string][]string{
	Ownership: nil, Continuity: nil, TTL: nil, Orphans: nil, LossNotice: nil,
	Lease:    {"never-there", "data-lost", "overwritten", "deleted", "expired-early"},
	Validity: {"too-late"},
	Answers:  {"no-but-kept", "no-but-quorum", "yes-but-gone", "yes-but-kept"},
	Liveness: {"no-ttl-key"},
	Load:     {"after-release"},
}

// blockingKinds are the suspicions that predict a free lock that nobody can acquire. All others
// predict a second holder.
var blockingKinds = []string{"no-ttl", "too-long", "left-for-ever", "kept-alive", "orphan", "no-ttl-key", "no-but-kept", "no-but-quorum", "yes-but-kept"}

// Predicts reports whether a suspicion of the given kind predicts a violation of the check seen,
// which a replay showed. If not, the replay found a different bug. Extending another client's
// lease can both block the lock and admit a second holder.
func Predicts(kind, seen string) bool {
	return kind == "foreign-extend" || slices.Contains(blockingKinds, kind) == (seen == Liveness)
}

// Suspicion reports whether a violation is inferred from server state rather than observed by
// callers. It must be confirmed by a replay where the run is reproducible.
func Suspicion(check, kind string) bool {
	kinds, ok := suspicions[check]
	return ok && (kinds == nil || slices.Contains(kinds, kind))
}

// Gravities, worst first. Unsuitable nodes rank before everything that follows from them, two
// holders before the damage that they do, damage before a wrong answer, and a wrong answer
// before a slow one.
const (
	gravityConduct = iota
	gravityNodes
	gravityHolders
	gravityDamage
	gravityFences
	gravityModel
	gravityOwner
	gravityLease
	gravityLiveness
	gravityOther
)

// The weights of a violation, for reports with three levels: two holders or lost data; a
// violated rule of leases, owners or fences; anything else.
const (
	Grave   = "grave"
	Serious = "serious"
	Slight  = "slight"
)

// Weight returns the weight of a violation, given its kind, or its check if that has no kinds.
func Weight(kind string) string {
	for _, c := range table {
		if c.Name != kind && !slices.Contains(c.Kinds, kind) {
			continue
		}
		switch {
		case c.Gravity <= gravityDamage:
			return Grave
		case c.Gravity <= gravityLease:
			return Serious
		}
		return Slight
	}
	return Grave // conduct, which is not in the table
}

// All returns the checks in report order.
func All() []Check { return slices.Clone(table) }

var table = []Check{
	{Assumptions, "the history is well formed; if not, no other check runs",
		nil, gravityOther},
	{Independence, "the nodes of a lock that needs a quorum are independent of each other",
		[]string{"one-cluster", "copies"}, gravityNodes},
	{Exclusion, "mutual exclusion: the lock has one holder at a time, or one per permit",
		[]string{"overrun", "broken"}, gravityHolders},
	{Updates, "no write is applied over a version its writer had not read",
		[]string{"lost-update", "read-changed"}, gravityDamage},
	{Fencing, "fencing tokens increase with every grant and stale writes are rejected",
		[]string{"fence-not-monotonic", "fence-repeated", "stale-write", "newest-refused", "unfenced-write", "fence-missing", "fence-undeclared"}, gravityFences},
	{Linearizability, "the operations are linearizable for a lock with leases and owners",
		[]string{"not-linearizable", "refused-free", "held-too-short"}, gravityModel},
	{Lease, "the nodes store a holder's token throughout its guaranteed lease",
		[]string{"never-there", "data-lost", "overwritten", "deleted", "expired-early", "ended-in-queue"}, gravityLease},
	{Ownership, "a command only changes a key that has its own acquisition's token",
		[]string{"foreign-delete", "foreign-overwrite", "stale-release", "foreign-extend", "shared-token"}, gravityOwner},
	{Continuity, "a successful extend means that the lock was held without interruption",
		[]string{"owner-between", "gap"}, gravityOther},
	{Validity, "the validity reported to a holder ends no later than the key expires",
		[]string{"too-late", "over-at-grant", "no-drift"}, gravityOther},
	{TTL, "every lock key has the requested TTL",
		[]string{"no-ttl", "gone", "too-long", "too-short", "shrinks"}, gravityOther},
	{Orphans, "no key remains after a release or a failed acquire",
		[]string{"left-for-ever", "kept-alive", "orphan"}, gravityOther},
	{LossNotice, "a holder is notified promptly of a lost lease, and never after a release",
		[]string{"no-notice", "late-notice", "false-notice"}, gravityOther},
	{Renewal, "a self-renewing lock renews in time unless a fault prevents it",
		[]string{"stopped", "late"}, gravityOther},
	{Answers, "a call's result agrees with what its commands did",
		[]string{
			"no-but-kept", "no-but-quorum", "no-but-valid", "yes-but-gone", "yes-but-kept", "no-but-deleted",
			"gave-up-early", "null-dereference", "never-valid", "never-extends", "never-advances", "never-releases",
			"yes-after-error", "no-but-extended", "yes-but-used-up", "no-but-held", "no-inside-lease",
		}, gravityOther},
	{Deadline, "every call returns soon after its deadline",
		[]string{"never-returned", "late-return"}, gravityOther},
	{Order, "a fair lock is granted in arrival order",
		[]string{"overtaken"}, gravityOther},
	{Load, "no commands beyond what renewals need, and none after the release",
		[]string{"after-release", "storm"}, gravityOther},
	{Liveness, "after faults heal, a waiter acquires a free lock in time; no deadlock",
		[]string{"no-grant", "no-ttl-key", "deadlock", "shut-out"}, gravityLiveness},
	{Coverage, "the run exercised what its scenario is about",
		nil, gravityOther},
}

// Names returns the names of all checks in report order.
func Names() []string {
	var names []string
	for _, c := range table {
		names = append(names, c.Name)
	}
	return names
}

// Of returns the check with the given name. An unknown check has no kinds and ranks last.
func Of(name string) Check {
	if i := slices.IndexFunc(table, func(c Check) bool { return c.Name == name }); i >= 0 {
		return table[i]
	}
	if name == Conduct {
		return Check{Name: name, Gravity: gravityConduct}
	}
	return Check{Name: name, Gravity: gravityOther}
}
