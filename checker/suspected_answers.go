package checker

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/history"
)

// The kinds of a wrong answer.
const (
	// NoButKept: an acquire was told no, when its own token had been set and
	// stayed.
	NoButKept = "no-but-kept"
	// NoButValid: an acquire was told that its grant came too late, when hardly
	// any of it had passed.
	NoButValid = "no-but-valid"
	// YesButGone: a release was told yes, and had found nothing of its own.
	YesButGone = "yes-but-gone"
	// NoButDeleted: a release was told that nothing was held, when it had just
	// deleted its own key.
	NoButDeleted = "no-but-deleted"
	// NoButQuorum: an acquire was told no, when a quorum had voted for it.
	NoButQuorum = "no-but-quorum"
	// YesButKept: a release was told yes, and a quorum went on to carry its token.
	YesButKept = "yes-but-kept"
	// GaveUpEarly: a lock that promises to wait did not.
	GaveUpEarly = "gave-up-early"
)

// saidNo is the code of an acquire that somebody else's hold refused, tooLate
// that of one whose grant was used up, and notHeld that of a release without a
// hold.
const (
	saidNo  = "LOCK_TIMEOUT"
	notHeld = "UNLOCK_FAILED"
	tooLate = "CLOCK_DRIFT"
)

// noes are the codes with which an acquire says that it holds nothing, and has
// left nothing.
var noes = []string{saidNo, tooLate, facts.Unreachable}

// answers holds what a lock told its caller against what its own commands did.
// Linearizability cannot see these lies, since it must allow a no for many
// reasons. Only definite answers are judged; "it may have happened" is never a
// lie.
//
//	0.1  c1's SET NX is applied, its reply is lost
//	0.2  c1's library sends it again: refused, by c1's own key
//	0.2  c1 is told that somebody else holds the lock     <- no-but-kept
//
// What looks like a lie and is none:
//
//   - A refused release of a lease that is over: nothing of its own was there.
//   - A release that says yes after its first try, whose reply was lost, had
//     deleted the key: one of its commands did.
//   - A release that says no after it deleted a key which a delayed request had
//     brought back: the lease was interrupted before.
//   - A release that says no where a fault may have swallowed the reply of its
//     first try: it should say that it does not know, but the error is known.
//   - A refusal beside a request of an earlier call, which a fault had held up and
//     which takes the key now.
//   - A lock whose release has no answer to give (the header says so).
//
// Where a quorum decides, a vote that stays is a lie only if the lock did not even
// try to give it back. A release that says yes is one only if a quorum goes on to
// carry the token, and one that says no only if it has deleted a quorum of keys:
// that nothing is left of a lease is no reason for a no, since Redlock's release
// does not look. See suspected_quorumanswers.go.
func answers(f evidence) Result {
	looks := []func(*Acquisition) (Found, bool){f.noButKept, f.noButValid, f.gaveUpEarly, f.dereferencesNull}
	if f.Quorum() == 1 {
		looks = append(looks, f.yesButGone, f.noButDeleted)
	} else {
		looks = append(looks, f.noButQuorum, f.yesButKept, f.noButDeleted)
	}
	r := Result{Verdict: Pass, Applies: true}
	var found []Found
	judged := 0
	ambiguous := f.ambiguous()
	for _, a := range f.Acquisitions {
		if a.Pending() || ambiguous[a] {
			continue
		}
		judged++
		for _, look := range looks {
			if v, bad := look(a); bad {
				found = append(found, v)
			}
		}
	}
	r.Figures = map[string]float64{"judged": float64(judged), "violations": float64(len(found))}
	switch {
	case judged > 0:
	case len(f.Acquisitions) == 0 || f.Acquisitions[0].Pending():
		r.Verdict, r.Reason = Unknown, "no call was answered"
	default:
		return Result{Verdict: Unknown, Reason: "every client has concurrent calls on the lock, so commands cannot be attributed to calls"}
	}
	return r.with(found, []string{NoButKept, NoButQuorum, NoButValid, YesButGone, YesButKept, NoButDeleted, GaveUpEarly, NullDereference})
}

// ambiguous are the acquisitions beside which another one of the lock by the
// same client was under way, so that nobody knows whose command was whose. Of
// spans in the order of their beginnings one overlaps another if the next begins
// before it ends, or one before it ends after it begins.
func (f evidence) ambiguous() map[*Acquisition]bool {
	spans := map[facts.OfClient][]tenure{}
	for _, a := range f.Acquisitions {
		if t := f.tenure(a); t.From < t.To { // a moment overlaps nothing
			of := facts.OfClient{Client: a.Client, Lock: a.Lock}
			spans[of] = append(spans[of], t)
		}
	}
	out := map[*Acquisition]bool{}
	for _, of := range spans {
		slices.SortStableFunc(of, func(x, y tenure) int { return cmp.Compare(x.From, y.From) })
		last := of[0].From // the latest end so far
		for i, t := range of {
			if t.From < last || i+1 < len(of) && of[i+1].From < t.To {
				out[t.a] = true
			}
			last = max(last, t.To)
		}
	}
	return out
}

// noButKept judges a refused acquire: the last that its commands did to the
// lock's key was to make it, and there it stayed. What a primary had that died
// meanwhile is nobody's: another node has the say. A lock on several nodes may
// return when most of them have confirmed its clean-up, so the others have time:
//
//	0      c1 has the votes of n4 and n5, and asks all nodes to forget it
//	0.002  n1, n2 and n3 have answered: c1 is told no
//	0.003  the request reaches n5
func (f evidence) noButKept(a *Acquisition) (Found, bool) {
	if a.Outcome != history.Fail || !slices.Contains(noes, a.Code) {
		return Found{}, false
	}
	until := a.Done + f.Slack()
	if f.Quorum() > 1 {
		until = a.Done + int64(f.History.Header.TTL)/orphanGrace
		if until > f.End || a.CrashIndex >= 0 && f.History.Events[a.CrashIndex].T <= until {
			return Found{}, false
		}
	}
	s := f.stayed(a, until)
	if s == nil || f.Quorum() > 1 && f.disturbed(a.Client, s.Node, s.T, until) ||
		f.History.Header.Replicates() && f.Restarted(s.Node, s.T, a.Done) {
		return Found{}, false
	}
	return Found{Kind: NoButKept, Ops: []int{a.InvokeIndex, s.Index, a.DoneIndex}, Roles: Roles{RoleCall: a.InvokeIndex, RoleAnswer: a.DoneIndex},
		suspects: f.Active(a.Invoked, a.Done), late: f.gaveUpOn(a.Client, a.Invoked, a.Done),
		Summary: fmt.Sprintf("%s was told at %s that it does not hold %s (%s), but its own request had taken the key on %s at %s and the key was still there.",
			a.Client, f.At(a.Done), f.TheLock(a.Lock), a.Code, s.Node, f.At(s.T))}, true
}

// stayed is the command of an acquire that made the lock's key on some node, if it
// is the last that its client did there and the key stayed until a time.
func (f evidence) stayed(a *Acquisition, until int64) *facts.Touch {
	last := map[facts.Place]*facts.Touch{}
	var order []facts.Place
	for _, s := range f.Keys.During(a) {
		if !s.Sure || !f.Keys.Judged(s.Place) || !f.IsOf(s.Key, a.Lock) {
			continue
		}
		made := s.Made() && facts.OwnerOf(s.Owner) == a.Client && !f.belated(a, s)
		switch before := last[s.Place]; {
		case made:
			last[s.Place] = s
			order = append(order, s.Place)
		case before != nil && (f.Quorum() > 1 || s.Owner != before.Owner):
			last[s.Place] = nil
		}
	}
	for _, p := range order {
		s := last[p]
		if s != nil && f.stays(s, until) {
			return s
		}
	}
	return nil
}

// stays says whether a key names its owner from an event up to a time.
func (f evidence) stays(s *facts.Touch, until int64) bool {
	_, later := facts.Split(f.Keys.ByPlace[s.Place], s.Index+1)
	later, _ = facts.SplitAt(later, until+1)
	return !slices.ContainsFunc(later, func(x *facts.Touch) bool { return x.Owner != s.Owner })
}

// belated says whether a command that ran during an acquire may be one of an
// earlier acquire of the same client, held up on its way.
func (f evidence) belated(a *Acquisition, s *facts.Touch) bool {
	return f.HeldUp(a.Client, s.Node, s.T) && slices.ContainsFunc(f.Acquisitions, func(b *Acquisition) bool {
		return b.Client == a.Client && b.InvokeIndex < a.InvokeIndex
	})
}

// noButValid judges a grant that was called used up. It was not, if the votes of
// the last attempt had all come within half a TTL, and nothing disturbed the
// call. Redlock counts each attempt by itself:
//
//	0.0   c1 asks, is refused, asks again, ...
//	9.0   all nodes say yes
//	9.1   c1 is told that its validity of 10 is used up      <- no-but-valid
func (f evidence) noButValid(a *Acquisition) (Found, bool) {
	if a.Outcome != history.Fail || a.Code != tooLate {
		return Found{}, false
	}
	votes := map[facts.Place]*facts.Touch{}
	for _, s := range f.Keys.During(a) {
		if !s.Sure || f.disturbed(a.Client, s.Node, a.Invoked, a.Done) {
			return Found{}, false
		}
		if f.Keys.Judged(s.Place) && f.IsOf(s.Key, a.Lock) && s.Made() && facts.OwnerOf(s.Owner) == a.Client {
			votes[s.Place] = s
		}
	}
	if len(votes) < f.Quorum() {
		return Found{}, false
	}
	first := a.DoneIndex
	for _, s := range votes {
		first = min(first, s.Index)
	}
	t := f.History.Events[first].T
	if a.Done-t > int64(f.History.Header.TTL)/2 {
		return Found{}, false
	}
	return Found{Kind: NoButValid, Ops: []int{a.InvokeIndex, first, a.DoneIndex}, Roles: Roles{RoleCall: a.InvokeIndex, RoleAnswer: a.DoneIndex},
		late: []overdue{{client: a.Client, Interval: Interval{From: a.Invoked, To: a.Done}, by: int64(f.History.Header.TTL) - (a.Done - t)}},
		Summary: fmt.Sprintf("%s was told at %s that its grant of %s was used up, but the first of its votes was cast at %s, %s earlier.",
			a.Client, f.At(a.Done), f.TheLock(a.Lock), f.At(t), f.Long(a.Done-t))}, true
}

// gaveUpEarly judges a refusal by a lock that promises to wait.
func (f evidence) gaveUpEarly(a *Acquisition) (Found, bool) {
	promised := int64(f.History.Header.Waits)
	if promised == 0 || a.Outcome != history.Fail || a.Code != saidNo {
		return Found{}, false
	}
	if f.History.Events[a.InvokeIndex].Op.Deadline != nil {
		promised = min(promised, f.DeadlineAt(a.InvokeIndex)-a.Invoked)
	}
	if waited := a.Done - a.Invoked; waited >= promised*9/10-f.Slack()-int64(100*time.Millisecond) {
		return Found{}, false
	}
	return Found{Kind: GaveUpEarly, Ops: []int{a.InvokeIndex, a.DoneIndex}, Roles: Roles{RoleCall: a.InvokeIndex, RoleAnswer: a.DoneIndex},
		suspects: f.Active(a.Invoked, a.Done),
		Summary: fmt.Sprintf("%s was told at %s that it did not get %s, %s after it had asked: the lock promises to wait for %s.",
			a.Client, f.At(a.Done), f.TheLock(a.Lock), f.Long(a.Done-a.Invoked), f.Long(promised))}, true
}

// releasing are the commands of a release to the key that its acquisition had
// taken.
func (f evidence) releasing(a *Acquisition) (own []*facts.Touch, sure bool) {
	if !a.Held() || a.Alias == "" || a.ReleaseIndex < 0 || a.ReleaseDoneIndex < 0 {
		return nil, false
	}
	for _, s := range f.Keys.Of(a.Client, a.ReleaseIndex, f.Soon(a.ReleaseDoneIndex)) {
		if s.Key != a.Key {
			continue
		}
		if !s.Sure {
			return nil, false
		}
		own = append(own, s)
	}
	return own, len(own) > 0
}

// yesButGone judges a release that said yes.
func (f evidence) yesButGone(a *Acquisition) (Found, bool) {
	own, sure := f.releasing(a)
	if !sure || a.ReleaseOutcome != history.OK || f.History.Header.SilentRelease {
		return Found{}, false
	}
	if slices.ContainsFunc(own, func(s *facts.Touch) bool { return facts.Carries(s.Before, a.Alias) || facts.Carries(s.Owner, a.Alias) }) {
		return Found{}, false
	}
	last := own[len(own)-1]
	whose := "nobody's"
	if last.Before != "" {
		whose = facts.OwnerOf(last.Before) + "'s"
	}
	return Found{Kind: YesButGone, Ops: []int{a.ReleaseIndex, last.Index, a.ReleaseDoneIndex}, Roles: Roles{RoleHolder: a.DoneIndex, RoleCall: a.ReleaseIndex, RoleAnswer: a.ReleaseDoneIndex},
		suspects: f.Active(a.ReleaseInvoked, a.ReleaseDone),
		Summary: fmt.Sprintf("%s's release of %s said yes at %s, but the key was %s when it came: it had released nothing.",
			a.Client, f.TheLock(a.Lock), f.At(a.ReleaseDone), whose)}, true
}

// noButDeleted judges a release that said that nothing was held.
func (f evidence) noButDeleted(a *Acquisition) (Found, bool) {
	own, sure := f.releasing(a)
	if !sure || a.ReleaseOutcome != history.Fail || a.ReleaseCode != notHeld {
		return Found{}, false
	}
	deleted := map[string]bool{}
	var s *facts.Touch
	for _, x := range own {
		if facts.Carries(x.Before, a.Alias) && !facts.Carries(x.Owner, a.Alias) && len(deleted) < f.Quorum() {
			deleted[x.Node], s = true, x
		}
	}
	if len(deleted) < f.Quorum() || len(f.Active(a.ReleaseInvoked, a.ReleaseDone)) > 0 {
		return Found{}, false
	}
	// A lease that was over may have left an entry, which the release sweeps away.
	if lastGuarantee(a) < a.ReleaseInvoked || slices.ContainsFunc(a.Lapses, func(l facts.Lapse) bool { return l.From < s.T }) {
		return Found{}, false
	}
	what := "its own key"
	if f.Quorum() > 1 {
		what = fmt.Sprintf("its own keys on %d nodes, the last", len(deleted))
	}
	return Found{Kind: NoButDeleted, Ops: []int{a.ReleaseIndex, s.Index, a.ReleaseDoneIndex}, Roles: Roles{RoleHolder: a.DoneIndex, RoleCall: a.ReleaseIndex, RoleAnswer: a.ReleaseDoneIndex},
		late: f.gaveUpOn(a.Client, a.ReleaseInvoked, a.ReleaseDone),
		Summary: fmt.Sprintf("%s's release of %s said at %s that nothing was held, but it had deleted %s at %s.",
			a.Client, f.TheLock(a.Lock), f.At(a.ReleaseDone), what, f.At(s.T))}, true
}
