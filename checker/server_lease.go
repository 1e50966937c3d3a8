package checker

import (
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/checker/facts"
)

// Kinds of a lease violation.
const (
	NeverThere   = "never-there"
	DataLost     = "data-lost"
	Deleted      = "deleted"
	Overwritten  = "overwritten"
	ExpiredEarly = "expired-early"
	// EndedInQueue is a grant to a waiter whose key had ended behind another holder's.
	EndedInQueue = "ended-in-queue"
)

var leaseKinds = map[string]string{
	facts.LapseNever: NeverThere, facts.LapseLost: DataLost, facts.LapseDeposed: DataLost, facts.LapseDeleted: Deleted,
	facts.LapseOverwritten: Overwritten, facts.LapseExpired: ExpiredEarly,
}

var leaseGravity = []string{EndedInQueue, NeverThere, DataLost, Overwritten, Deleted, ExpiredEarly}

// checkLease checks that during a guaranteed lease, while the holder believes in it, the token is
// stored on the node, the primary, or a quorum of independent nodes. A lapse is a violation even
// if no other client was admitted.
//
//	0    c1's SET runs, TTL 10; c1 believes
//	2    the node restarts empty
//	2.1  nobody else asks: exclusion holds, by luck, and the lease does not
func checkLease(f evidence) Result {
	if why := f.Untraced(); why != "" && !f.Complete() && !f.HasClaims() {
		return Result{Verdict: Unknown, Reason: why + ", so the tokens on the nodes are unknown"}
	}
	r := Result{Verdict: Pass, Applies: true}
	var found []Found
	judged, unknown := 0, 0
	for _, a := range f.Holds() {
		if a.Claim != nil && a.Claim.Behind != nil {
			judged++
			found = append(found, f.endedInQueue(a)...)
			continue
		}
		if len(a.Guaranteed) == 0 && f.Baseless(a) != "" && len(a.Belief) > 0 {
			judged++
			found = append(found, f.lapseViolation(a, a.Lapses[0], a.Done))
			continue
		}
		if len(a.Guaranteed) == 0 {
			continue
		}
		if a.Alias == "" && a.Claim == nil && len(a.Lapses) == 0 {
			unknown++
			continue
		}
		l, at, hasLapse := f.firstLapse(a)
		if hasLapse && l.Cause == facts.LapseDeleted && l.By == a.Client && f.mayHaveOtherToken(a) {
			unknown++
			continue
		}
		judged++
		if hasLapse {
			found = append(found, f.lapseViolation(a, l, at))
		}
	}
	r.Figures = map[string]float64{"judged": float64(judged), "token_unknown": float64(unknown), "fallen": float64(len(found))}
	if judged == 0 {
		r.Verdict, r.Reason = Unknown, "no granted acquisition's token was seen on a node"
		r.Applies = !f.HasClaims() // the other checks judge such a lock as they do without its keys
	}
	return r.withViolations(found, leaseGravity)
}

// endedInQueue describes a grant to a waiter that had lost its place. A notice of the loss does not undo the grant,
// because it races with the caller's work. A grant that reports its end as past misleads nobody.
func (f evidence) endedInQueue(a *facts.Acquisition) []Found {
	if f.reportedEnd(a) <= a.Done {
		return nil
	}
	ended := a.Claim.EndIndex
	return []Found{{
		Kind: EndedInQueue, Ops: []int{ended, a.DoneIndex}, suspects: f.Blame(a.Invoked, a.Claim.To),
		Roles: Roles{RoleHolder: a.DoneIndex, RoleLoss: ended, RoleAnswer: a.DoneIndex},
		Summary: fmt.Sprintf("%s was told at %s that it holds %s, but %s.",
			a.Client, f.At(a.Done), f.TheLock(a.Lock), f.Baseless(a)),
	}}
}

// firstLapse returns the first lapse within both a guaranteed lease and a belief.
func (f evidence) firstLapse(a *facts.Acquisition) (l facts.Lapse, at int64, ok bool) {
	slack := f.Slack()
	for _, l := range a.Lapses {
		if slack > 0 && l.To-l.From <= slack {
			continue // within the error between two nodes' clocks
		}
		for _, g := range a.Guaranteed {
			for _, b := range a.Belief {
				in := facts.Interval{From: max(g.From, b.From, l.From), To: min(g.To-slack, b.To, l.To)}
				if in.From < in.To {
					return l, in.From, true
				}
			}
		}
	}
	return facts.Lapse{}, 0, false
}

func (f evidence) lapseViolation(a *facts.Acquisition, l facts.Lapse, at int64) Found {
	where, remainder := f.placeOfLapse(l)
	promise := fmt.Sprintf("although its lease (granted at %s) was guaranteed until %s and %s believed in it",
		f.At(a.Done), f.At(max(a.LeaseEnd, lastGuarantee(a))), a.Client)
	carried := "did not carry"
	if a.Unasked || f.Quorum() > 1 {
		carried = "carried"
	}
	cause := l.Cause
	if l.IsRemoval && cause == facts.LapseOverwritten {
		cause = facts.LapseDeleted
	}
	how := map[string]string{
		facts.LapseNever:       "%[2]s " + carried + " %[1]s's token at %[3]s, when it was told that it holds the lock, %[4]s.",
		facts.LapseLost:        "%[2]s lost %[1]s's token at %[3]s%[6]s, %[4]s.",
		facts.LapseDeposed:     "%[1]s was granted the lock at %[3]s by %[5]s, which had been replaced as the primary. The new primary lacks the key, %[4]s.",
		facts.LapseDeleted:     "%[2]s lost %[1]s's token at %[3]s to a command of %[5]s that deleted it%[6]s, %[4]s.",
		facts.LapseOverwritten: "%[2]s lost %[1]s's token at %[3]s to a command of %[5]s that wrote over it%[6]s, %[4]s.",
		facts.LapseExpired:     "%[1]s's token expired on %[2]s at %[3]s%[6]s, %[4]s.",
	}[cause]
	switch {
	case l.Cause == facts.LapseNever && a.Unasked:
		where, promise = "no node", "and it had asked none"
	case l.Cause == facts.LapseNever && len(a.Guaranteed) == 0:
		promise = "and had not granted it before"
	case l.Cause == facts.LapseNever:
		promise = fmt.Sprintf("and its lease was to last until %s", f.At(max(a.LeaseEnd, lastGuarantee(a))))
	}
	ops := []int{a.DoneIndex}
	if l.Index != a.DoneIndex {
		ops = append(ops, l.Index)
	}
	slices.Sort(ops)
	from := min(a.LeaseStart, a.Done)
	if l.Cause == facts.LapseNever {
		from = a.Invoked
	}
	var misread []overdue
	if l.Cause == facts.LapseExpired {
		misread = f.earlyExpiry(a, a.LeaseEnd-at)
	}
	return Found{Kind: leaseKinds[l.Cause], Ops: ops, Roles: Roles{RoleHolder: a.DoneIndex, RoleLoss: l.Index},
		suspects: f.Blame(from, at), late: misread,
		Summary: fmt.Sprintf(how, a.Client, where, f.At(at), promise, l.By, remainder)}
}

// placeOfLapse names where a token was missing. A quorum ends with the loss on one node, whatever the others keep,
// so only that node is named, and remainder is a clause about the rest.
func (f evidence) placeOfLapse(l facts.Lapse) (where, remainder string) {
	if f.Quorum() <= 1 {
		return "the node", ""
	}
	tooFew := fmt.Sprintf("fewer than a quorum of %d nodes", f.Quorum())
	if l.Cause == facts.LapseNever {
		return tooFew, ""
	}
	where = "a node"
	if s := f.History.Events[l.Index].Server; s != nil {
		where = s.Node
	}
	return where, ", which left it on " + tooFew
}
