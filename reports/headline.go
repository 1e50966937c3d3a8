package reports

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

// plain says what a violation means to somebody who has never read a report, by check and
// kind. Of several the first in this list is told.
var plain = []struct{ check, kind, says string }{
	{checks.Conduct, "", "The lock's own code ended the run."},
	{checks.Independence, "", "The lock's nodes are not independent of each other: it cannot work on them."},
	{checks.Exclusion, checker.Broken, "Two clients held the lock at once, and the lock is to blame: it had promised it to both."},
	{checks.Exclusion, checker.Overrun, "Two clients held the lock at once: one went on when its lease was over."},
	{checks.Updates, "", "Nobody was wrong about the lock, and an update was lost all the same: a write arrived after its lease."},
	{checks.Fencing, "", "The fencing tokens do not protect: they did not grow with every grant, or nobody looked at them."},
	{checks.Ownership, "", "A client changed a lock that was not its own."},
	{checks.TTL, checker.NoTTL, "A lock was taken without an end: if its holder dies, nobody gets it again."},
	{checks.TTL, "", "The lock asks for another lease than it was told to."},
	{checks.Liveness, checker.Deadlock, "Callers waited for each other: each kept a lock that another wanted. The order in which they take locks is to blame."},
	{checks.Liveness, "", "The lock was free, and nobody could get it."},
	{checks.Answers, "", "The lock told a caller what was not so."},
	{checks.Orphans, "", "A key was left behind, and kept others out."},
	{checks.Lease, "", "A server forgot a lease while its holder believed in it."},
	{checks.Linearizability, "", "The lock's answers contradict each other."},
	{checks.Continuity, "", "A holder was told that it had held the lock all the time, and it had not."},
	{checks.Validity, "", "A holder was told that its lease lasts longer than it does."},
	{checks.LossNotice, "", "A holder lost the lock and was not told in time."},
	{checks.Renewal, "", "A lock that renews itself let a lease run out."},
	{checks.Deadline, "", "A call came back long after its deadline, or not at all."},
	{checks.Order, "", "Somebody who came later was served first."},
	{checks.Load, "", "The lock sends far more commands than it needs, or goes on after its release."},
}

// Plainly says in one sentence, without a word of the trade, how a run ended.
func Plainly(r Run) string {
	bad := Violated(r.Checks)
	for _, p := range plain {
		if slices.ContainsFunc(bad, func(c checker.Result) bool { return c.Name == p.check && (p.kind == "" || kindOf(c) == p.kind) }) {
			return p.says
		}
	}
	switch {
	case r.Verdict == checker.Pass:
		return "The lock held: never two holders, and no update was lost."
	case r.Verdict == checker.Error:
		return "The run failed, and says nothing of the lock."
	}
	return "This run proves nothing about the lock."
}
