package checker

import (
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/checker/sweep"
	"github.com/holdfast-io/holdfast/history"
)

// notObtained is the error code of an acquire that was refused because somebody
// else holds the lock.
const notObtained = "LOCK_TIMEOUT"

// releaseDelay is how long after its return a release may take effect.
const releaseDelay = int64(5 * time.Millisecond)

// definiteRefusals returns the refusals that must have met a holder: a single node answered that
// the lock was taken, before any fault. Other refusals may be spurious:
//
//   - The votes of several nodes may split so that both contenders lose.
//   - A fault can leave keys that nobody holds, from a request that returned an error but was
//     executed, or from a retry after a lost reply. The orphans check covers those.
//   - A writer of a read-write lock may set its key before it checks for readers, and so
//     refuse new readers even though it fails itself.
//   - A fair lock refuses a client that is behind a waiter, who may then give up too.
//   - A release may take effect just after it returns: it does not wait for the
//     reply, or lets the key expire in a millisecond.
func (f evidence) definiteRefusals(lock string) []*facts.Acquisition {
	h := &f.History.Header
	if h.Kind == history.KindRW || h.Topology == "independent" || f.Quorum() > 1 {
		return nil
	}
	whole := int64(facts.Never)
	for _, x := range f.Faults {
		whole = min(whole, x.Start)
	}
	var releases []facts.Interval
	for _, a := range f.Acquisitions {
		if a.Lock == lock && a.ReleaseDoneIndex >= 0 {
			releases = append(releases, facts.Interval{From: a.ReleaseDone, To: a.ReleaseDone + releaseDelay})
		}
	}
	releases = facts.Joined(releases)
	var out []*facts.Acquisition
	asked := int64(-1) // latest completion among the acquires so far
	for i, a := range f.Acquisitions {
		if a.Lock != lock {
			continue
		}
		behind := a.Invoked <= asked
		asked = max(asked, a.Done)
		if !behind && h.Has("fair") {
			next := slices.IndexFunc(f.Acquisitions[i+1:], func(b *facts.Acquisition) bool { return b.Lock == lock })
			behind = next >= 0 && f.Acquisitions[i+1+next].Invoked <= a.Done
		}
		if a.Outcome == history.Fail && a.Code == notObtained && a.Done < whole && !(behind && h.Has("fair")) &&
			!meets(releases, facts.Interval{From: a.Done, To: a.Done}) {
			out = append(out, a)
		}
	}
	return out
}

// refused finds a refusal during which nobody can have held the lock. Here acquires with unknown
// outcomes count, since they may have taken effect. Such a hold may end at any time, because its
// client may have cleaned up.
//
//	0    c1 acquires a lock that promises to be re-entrant
//	1    c1 acquires it again and is refused: c1 alone can have been in its way
func (f evidence) refused(r *Result, lock string, holds []hold) {
	refusals := f.definiteRefusals(lock)
	if len(refusals) == 0 {
		return
	}
	threads, calls := owners{}, map[int]*facts.Acquisition{}
	ops := operations(holds, threads)
	add := func(a *facts.Acquisition, outcome sweep.Outcome) {
		id := len(holds) + len(calls)
		calls[id] = a
		op := sweep.Op{ID: id, Owner: threads.of(a), Hold: id, Kind: sweep.Acquire, Outcome: outcome, Call: a.Invoked, Return: a.Done, LeaseEnd: a.Invoked + 1}
		if a.Mode == history.Reading {
			op.Kind = sweep.RAcquire
		}
		ops = append(ops, op)
	}
	for _, a := range refusals {
		add(a, sweep.Busy)
	}
	for _, a := range f.Acquisitions {
		if a.Lock == lock && a.Outcome == history.Info {
			add(a, sweep.Unknown)
		}
	}
	rules := f.rules()
	rules.StrictBusy = true
	report := sweep.Check(rules, ops)
	if report.Verdict != sweep.Illegal {
		return // undecided is not a finding: this check is best effort
	}
	for _, id := range report.Ops {
		if a := calls[id]; a != nil && a.Outcome == history.Fail {
			r.Violations = append(r.Violations, f.freeAt(a))
			return
		}
	}
}

// freeAt describes a refusal without a holder.
func (f evidence) freeAt(a *facts.Acquisition) Found {
	found := Found{Kind: RefusedFree, Ops: []int{a.InvokeIndex, a.DoneIndex}, Roles: Roles{RoleVictim: a.InvokeIndex, RoleAnswer: a.DoneIndex},
		suspects: f.Active(a.Invoked, a.Done), late: f.leftKeys(a)}
	for _, b := range f.Acquisitions {
		if b != a && b.Held() && b.Lock == a.Lock && b.ThreadOf() == a.ThreadOf() && f.History.Header.Reentrant && b.Done <= a.Invoked && a.Done <= b.BeliefEnd {
			found.Ops, found.Roles[RoleHolder] = append([]int{b.DoneIndex}, found.Ops...), b.DoneIndex
			found.Summary = fmt.Sprintf("%s asked at %s for %s, which it held since %s and which promises to be re-entrant, and was refused at %s: nobody else can have been in its way.",
				a.Client, f.At(a.Invoked), f.TheLock(a.Lock), f.At(b.Done), f.At(a.Done))
			return found
		}
	}
	found.Summary = fmt.Sprintf("%s asked for %s at %s and was refused at %s, but nobody can have held it at any moment in between.",
		a.Client, f.TheLock(a.Lock), f.At(a.Invoked), f.At(a.Done))
	return found
}
