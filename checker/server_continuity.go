package checker

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/checker/facts"
)

// Kinds of a continuity violation.
const (
	// OwnerBetween: somebody else held the lock since the last success.
	OwnerBetween = "owner-between"
	// Gap: nobody held the lock for a while.
	Gap = "gap"
)

// continuity checks every confirmation of a lease: a successful extend, a later reported validity
// end, or a renewal in the server trace. Each implies that the acquisition has held the lock
// without interruption since the previous one.
//
//	0    c1 is granted the lock, TTL 10
//	10   its key expires
//	11   c2 acquires, works, releases
//	12   c1 extends: the key is absent, so it is set anew; "yes, until 22"
//
// A traced renewal counts if it lengthens an existing key. Recreating the key does not count by
// itself: a delayed acquire request does the same and confirms nothing. Nor does a command that
// another thread of the client may have sent, since both may share a session.
func continuity(f evidence) Result {
	r := Result{Verdict: Pass, Applies: true}
	c := &continuityChecker{facts: f, ambiguous: f.ambiguous()}
	granted := map[string][]*facts.Acquisition{}
	for _, a := range f.Holds() {
		granted[a.Lock] = append(granted[a.Lock], a)
	}
	for _, a := range f.Holds() {
		if f.Untraced() == "" && a.Alias != "" {
			c.byTrace(a)
		} else {
			c.byOps(a, granted[a.Lock])
		}
	}
	r.Figures = map[string]float64{"confirmations": float64(c.judged), "violations": float64(len(c.found))}
	if c.judged == 0 {
		// Most locks renew nothing, and only a long hold needs a renewal.
		r.Verdict, r.Applies, r.Reason = Unknown, false, "no lease was extended or renewed"
	}
	return r.withViolations(c.found, []string{OwnerBetween, Gap})
}

type continuityChecker struct {
	facts     evidence
	ambiguous map[*facts.Acquisition]bool
	judged    int
	found     []Found
}

// confirmed is one confirmation that a lease continues.
type confirmed struct {
	index int
	t     int64
	// since is the earliest time at which the server can have given the confirmation.
	// A lapse that began before it makes the confirmation false.
	since int64
	what  string
}

// byTrace compares an acquisition's confirmations with its lapses, and reports the first false one.
func (c *continuityChecker) byTrace(a *facts.Acquisition) {
	confirmations := c.confirmations(a)
	c.judged += len(confirmations)
	for _, x := range confirmations {
		for _, l := range a.Lapses {
			if l.From >= x.since || l.Cause == facts.LapseNever || l.Cause == facts.LapseDeposed || l.To-l.From <= c.facts.Slack() {
				continue
			}
			if c.facts.keptWhereAsked(a, x) {
				break
			}
			c.found = append(c.found, c.facts.falseConfirmation(a, x, l))
			return
		}
	}
}

// keptWhereAsked reports whether a confirmation came from a quorum of nodes on which the lock could not see the lapse.
func (f evidence) keptWhereAsked(a *facts.Acquisition, x confirmed) bool {
	nodes := map[string]bool{}
	_, asked := facts.SplitAt(f.Keys.Of(a.Client, a.DoneIndex, x.index+1), x.since)
	for _, s := range asked {
		if s.Key == a.Key && f.findsOriginal(a, s) {
			nodes[s.Node] = true
		}
	}
	return len(nodes) >= f.Quorum()
}

// findsOriginal reports whether a command found a holder's token, and no client has written it anew on that node since
// the grant. The lock then cannot know of a lapse: a primary that has been replaced confirms a lease that the new one
// lacks, and a promoted replica or a restarted node confirms a lease that had ended elsewhere.
func (f evidence) findsOriginal(a *facts.Acquisition, s *facts.Touch) bool {
	upTo, _ := facts.Split(f.Keys.ByPlace[s.Place], s.Index+1)
	for _, step := range slices.Backward(upTo) {
		switch {
		case !facts.Carries(step.Owner, a.Alias):
			return false
		case step.Index < a.DoneIndex || step.Client == "":
			return true
		case !facts.Carries(step.Before, a.Alias):
			return false
		}
	}
	return false
}

// confirmations returns an acquisition's confirmations in history order.
func (c *continuityChecker) confirmations(a *facts.Acquisition) []confirmed {
	f := c.facts
	var out []confirmed
	for _, x := range a.Extends {
		out = append(out, confirmed{index: x.Index, t: x.Done, since: c.revived(a, x), what: "was told that its extend had succeeded"})
	}
	reported := int64(0)
	for n, i := range a.Told {
		until := f.UntilAt(i)
		if n > 0 && until > reported {
			// The validity stems from a server's confirmation at most one TTL before its end, unless
			// the lock counts from a slow reply. The validity check reports that.
			since := min(until-int64(f.History.Header.TTL), f.lastRenewal(a, a.Told[n-1], i))
			out = append(out, confirmed{index: i, t: f.History.Events[i].T, since: since, what: "was told that its lease lasts until " + f.At(until)})
		}
		reported = max(reported, until)
	}
	for _, s := range f.Keys.Of(a.Client, a.DoneIndex, f.WatchEnd(a)) {
		if s.Owner == a.Alias && s.Before == a.Alias && s.Moved > 0 && s.Writes() && f.Quorum() == 1 && !c.ambiguous[a] {
			out = append(out, confirmed{index: s.Index, t: s.T, since: s.T, what: "renewed it"})
		}
	}
	slices.SortStableFunc(out, func(x, y confirmed) int { return cmp.Compare(x.index, y.index) })
	return out
}

// lastRenewal returns the time of the holder's last command on its key between two events if that
// lengthened its lease, and otherwise [facts.Never].
func (f evidence) lastRenewal(a *facts.Acquisition, from, to int) int64 {
	at := int64(facts.Never)
	for _, s := range f.Keys.Of(a.Client, from, to) {
		switch {
		case s.Key != a.Key:
		case s.Owner == a.Alias && s.Before == a.Alias && s.Moved > 0:
			at = s.T
		default:
			at = facts.Never
		}
	}
	return at
}

// revived returns when an extend created the holder's key anew, or else when it was invoked. A
// call that was made in time may reach the server after the key has gone.
func (c *continuityChecker) revived(a *facts.Acquisition, x facts.Extension) int64 {
	if c.facts.Quorum() == 1 && !c.ambiguous[a] {
		_, during := facts.SplitAt(c.facts.Keys.Of(a.Client, a.DoneIndex, x.Index), x.Invoked)
		for _, s := range during {
			if s.Key == a.Key && s.Owner == a.Alias && s.Made() {
				return s.T
			}
		}
	}
	return x.Invoked
}

// falseConfirmation describes a confirmation that spans a lapse.
func (f evidence) falseConfirmation(a *facts.Acquisition, x confirmed, l facts.Lapse) Found {
	ops := []int{a.DoneIndex, l.Index, x.index}
	kind, between, since := Gap, "nobody's", l.From
	if s := f.takeover(a, l.Index, x.index); s != nil {
		kind, between, since = OwnerBetween, facts.OwnerOf(s.Owner)+"'s", s.T
		ops = []int{a.DoneIndex, l.Index, s.Index, x.index}
	}
	return Found{Kind: kind, Ops: ops, Roles: Roles{RoleHolder: a.DoneIndex, RoleLoss: l.Index, RoleAnswer: x.index},
		suspects: f.Active(a.Done, x.t),
		Summary: fmt.Sprintf("%s %s at %s, but %s, granted at %s, had been %s since %s: its hold was not continuous.",
			a.Client, x.what, f.At(x.t), f.TheLock(a.Lock), f.At(a.Done), between, f.At(since))}
}

// takeover returns the command with which another client took an acquisition's lock between two
// events: one that completed a quorum, or any that was followed by a grant. A minority of votes
// that was released again does not count:
//
//	0    c1 holds the lock with the keys of n1 and n2; n3 has none
//	10   its key on n1 expires
//	11   c2 gets n1, is refused by n2, and deletes its key on n1
//	12   c1 extends: "yes"
func (f evidence) takeover(a *facts.Acquisition, from, to int) *facts.Touch {
	owners := map[string]string{}
	for _, p := range f.Keys.Places {
		if before, _ := facts.Split(f.Keys.ByPlace[p], from); len(before) > 0 && p.Key == a.Key {
			owners[p.Node] = before[len(before)-1].Owner
		}
	}
	steps := f.Keys.Between(from, to)
	for i := range steps {
		s := &steps[i]
		if s.Key != a.Key {
			continue
		}
		owners[s.Node] = s.Owner
		if !s.Made() || facts.OwnerOf(s.Owner) == a.Client {
			continue
		}
		votes := 0
		for _, owner := range owners {
			if owner == s.Owner {
				votes++
			}
		}
		granted := func(b *facts.Acquisition) bool {
			return b.Held() && b.Alias == s.Owner && b.Lock == a.Lock && s.Index < b.DoneIndex && b.DoneIndex < to
		}
		if votes >= f.Quorum() || slices.ContainsFunc(f.Acquisitions, granted) {
			return s
		}
	}
	return nil
}

// byOps checks extends without a server trace. Another acquisition held the lock in between if it
// was invoked after the last success and granted before the extend's invoke, unless both may
// hold it together.
func (c *continuityChecker) byOps(a *facts.Acquisition, granted []*facts.Acquisition) {
	if c.facts.Permits() > 1 {
		return // another client's permit does not displace this one
	}
	last := a.Done
	for _, x := range a.Extends {
		c.judged++
		n, _ := slices.BinarySearchFunc(granted, last, func(b *facts.Acquisition, t int64) int { return cmp.Compare(b.Invoked, t) })
		for _, b := range granted[n:] {
			if b.Invoked >= x.Invoked {
				break
			}
			if b == a || b.Invoked <= last || b.Done >= x.Invoked || c.facts.Together(a, b) {
				continue
			}
			f := c.facts
			one, two := facts.Names(a, b)
			c.found = append(c.found, Found{Kind: OwnerBetween, Ops: []int{a.DoneIndex, b.DoneIndex, x.Index}, Roles: Roles{RoleHolder: a.DoneIndex, RoleRival: b.DoneIndex, RoleLoss: b.DoneIndex, RoleAnswer: x.Index},
				suspects: f.Active(last, x.Done),
				Summary: fmt.Sprintf("%s was told at %s that its extend had succeeded, but %s had been granted %s at %s, after %s's last success at %s.",
					one, f.At(x.Done), two, f.TheLock(a.Lock), f.At(b.Done), one, f.At(last))})
			return
		}
		last = x.Done
	}
}
