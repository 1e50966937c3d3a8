package checker

import (
	"fmt"
	"slices"
	"sort"

	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/history"
)

// Kinds of an ownership violation.
const (
	ForeignDelete    = "foreign-delete"
	ForeignOverwrite = "foreign-overwrite"
	ForeignExtend    = "foreign-extend"
	StaleRelease     = "stale-release"
	SharedToken      = "shared-token"
)

var ownershipGravity = []string{ForeignDelete, ForeignOverwrite, StaleRelease, ForeignExtend, SharedToken}

// ownership checks every command that changed a lock's key. A command may change only a key with
// its own acquisition's token, or create an absent one. Ownership is per acquisition, but tokens
// often are not: a client whose acquisitions share a token can delete its own newer hold.
//
//	0    c2 sends a release; it is slow, and sent again
//	0.3  the second copy runs; c2's release is ok
//	0.4  c2 acquires anew, under the same token, and believes
//	0.5  the first copy arrives, finds the token, and deletes the new hold
//
// Expiries, data loss and promotions do not count, nor do commands that changed nothing.
func ownership(f evidence) Result {
	o := &ownershipChecker{facts: f, byToken: map[string][]*facts.Acquisition{}, shared: map[string]bool{}}
	for _, a := range f.Holds() {
		if a.Alias != "" {
			o.byToken[a.Alias] = append(o.byToken[a.Alias], a)
		}
	}
	o.findWriters()
	changes := 0
	for i := range f.Keys.Touches {
		s := &f.Keys.Touches[i]
		if s.Client == "" || s.Before == "" && s.Owner == "" || !s.Change() || !s.Sure || !s.Writes() || !f.Keys.Judged(s.Place) {
			continue
		}
		changes++
		o.judge(s)
	}
	r := f.judged(changes, "no command of a client changed a lock's key", map[string]float64{"changes": float64(changes), "violations": float64(len(o.found))})
	return r.withViolations(o.found, ownershipGravity)
}

// ownershipChecker holds the state of the ownership check.
type ownershipChecker struct {
	facts   evidence
	byToken map[string][]*facts.Acquisition
	// shared holds the tokens already reported as shared.
	shared map[string]bool
	// writers are the clients that created each key with each token, and creators all of them.
	writers  map[keyToken][]string
	creators map[string]bool
	found    []Found
}

// keyToken is a token in a key. Clients share a token only in one key: if each has a key of its own, as the readers
// of some locks do, the key's name identifies the owner and its value may be a constant.
type keyToken struct{ key, token string }

func (o *ownershipChecker) findWriters() {
	o.writers, o.creators = map[keyToken][]string{}, map[string]bool{}
	for i := range o.facts.Keys.Touches {
		s := &o.facts.Keys.Touches[i]
		written := keyToken{s.Key, s.Owner}
		if s.Before == "" && s.Wrote() && s.Sure && s.Writes() && !slices.Contains(o.writers[written], s.Client) {
			o.writers[written], o.creators[s.Client] = append(o.writers[written], s.Client), true
		}
	}
}

// mistookToken reports whether a command changed another client's key because both clients
// use one token. A plain DEL outside an acquire compares no token: distinct ones would not help.
func (o *ownershipChecker) mistookToken(s *facts.Touch) bool {
	writers := o.writers[keyToken{s.Key, s.Before}]
	if len(writers) < 2 || o.creators[s.Client] && !slices.Contains(writers, s.Client) {
		return false
	}
	return s.Checks() || slices.ContainsFunc(o.facts.Acquisitions, func(a *facts.Acquisition) bool {
		return a.Client == s.Client && a.Held() && a.InvokeIndex < s.Index && s.Index < a.DoneIndex
	})
}

func (o *ownershipChecker) judge(s *facts.Touch) {
	switch {
	case s.Before == "":
		o.fresh(s)
	case s.Maker == "":
	case s.Maker != s.Client:
		o.foreign(s)
	case s.Owner != s.Before:
		o.own(s)
	}
}

// fresh checks the creation of a key. Its token must not be one that another client has written.
func (o *ownershipChecker) fresh(s *facts.Touch) {
	isOwnKey := len(o.writers[keyToken{s.Key, s.Owner}]) < 2
	if facts.OwnerOf(s.Owner) == s.Client || facts.OwnerOf(s.Owner) == "?" || isOwnKey || o.shared[s.Owner] {
		return
	}
	o.shared[s.Owner] = true
	f := o.facts
	o.found = append(o.found, Found{Kind: SharedToken, Ops: []int{s.Index}, suspects: f.Active(s.T, s.T),
		Summary: fmt.Sprintf("%s put a token on %s at %s that %s had written before: the token names neither of them, so that each can delete the other's lock.",
			s.Client, s.Node, f.At(s.T), facts.OwnerOf(s.Owner))})
}

// foreign checks a change to a key that another client created.
func (o *ownershipChecker) foreign(s *facts.Touch) {
	f := o.facts
	kind, how := ForeignDelete, "deleted"
	switch {
	case s.Owner == s.Before:
		kind, how = ForeignExtend, "changed the time to live of"
	case s.Owner != "":
		kind, how = ForeignOverwrite, "wrote over"
	}
	if kind != ForeignExtend && o.takesOver(s) {
		return
	}
	if kind == ForeignExtend && o.releasedBefore(s) {
		return // a counter that stays at 0 still names an earlier holder
	}
	ops, roles := []int{s.Index}, Roles{}
	victim := ""
	if a := o.holder(s); a != nil && a.Client != s.Client {
		ops, roles[RoleHolder] = []int{a.DoneIndex, s.Index}, a.DoneIndex
		victim = fmt.Sprintf(", which %s believed it held since %s", a.Client, f.At(a.Done))
	}
	why := "it touched a lock that was not its own"
	if o.mistookToken(s) {
		kind, why = SharedToken, "both clients use the same token, so each takes the other's key for its own"
	}
	o.found = append(o.found, Found{Kind: kind, Ops: ops, Roles: roles, suspects: f.Blame(o.since(s), s.T),
		Summary: fmt.Sprintf("%s %s %s's key on %s with its %s at %s%s: %s.",
			s.Client, how, s.Maker, s.Node, s.Cmd, f.At(s.T), victim, why)})
}

// takesOver reports whether the script of an acquire replaces a token that nobody has written for a whole TTL,
// in a key that outlasts its leases.
func (o *ownershipChecker) takesOver(s *facts.Touch) bool {
	return s.Checks() && s.T-s.Written >= int64(o.facts.History.Header.TTL) && slices.ContainsFunc(o.facts.Acquisitions, func(a *facts.Acquisition) bool {
		return a.Client == s.Client && a.InvokeIndex < s.Index && (a.Pending() || s.Index < a.DoneIndex)
	})
}

// releasedBefore reports whether the last hold of the client that a key names was released
// successfully before a command, and the key was not created again since.
func (o *ownershipChecker) releasedBefore(s *facts.Touch) bool {
	for _, a := range slices.Backward(o.facts.Acquisitions) {
		if a.Client == s.Maker && a.Held() && a.DoneIndex < s.Index && o.facts.IsOf(s.Key, a.Lock) {
			before, _ := facts.Split(o.facts.Keys.ByPlace[s.Place], s.Index)
			_, since := facts.Split(before, a.DoneIndex)
			return a.ReleaseOutcome == history.OK && a.ReleaseDoneIndex < s.Index && !slices.ContainsFunc(since, (*facts.Touch).Made)
		}
	}
	return false
}

// own checks a command that removed or replaced its client's own token. That is a violation while
// an acquisition with the token still believes, since the command cannot have been sent for it.
// The key must have been written for this hold: one of five nodes may have been stalled, and only
// now execute the commands of an earlier hold.
func (o *ownershipChecker) own(s *facts.Touch) {
	a := o.holder(s)
	if a == nil || s.Written < a.Invoked || o.facts.mayHaveOtherToken(a) {
		return
	}
	f := o.facts
	if a.Client != s.Client {
		o.found = append(o.found, Found{Kind: SharedToken, Ops: []int{a.DoneIndex, s.Index}, Roles: Roles{RoleHolder: a.DoneIndex},
			suspects: f.Blame(o.since(s), s.T),
			Summary: fmt.Sprintf("%s removed the token on %s at %s while %s believed it held the lock: both clients use the same token, so each takes the other's key for its own.",
				s.Client, s.Node, f.At(s.T), a.Client)})
		return
	}
	if b := f.otherThread(a, s); b != nil {
		what, call := "acquire", b.InvokeIndex
		if b.ReleaseIndex >= 0 && b.ReleaseIndex < s.Index {
			what, call = "release", b.ReleaseIndex
		}
		ops := []int{a.DoneIndex, call, s.Index}
		slices.Sort(ops)
		o.found = append(o.found, Found{Kind: StaleRelease, Ops: ops, Roles: Roles{RoleHolder: a.DoneIndex, RoleCall: call},
			suspects: f.Blame(o.since(s), s.T),
			Summary: fmt.Sprintf("the %s of thread %d of %s took away the token of thread %d on %s at %s, while thread %[4]d still believed in the hold granted at %[7]s and had not released it: one thread acted on another's hold.",
				what, b.Thread+1, s.Client, a.Thread+1, s.Node, f.At(s.T), f.At(a.Done))})
		return
	}
	o.found = append(o.found, Found{Kind: StaleRelease, Ops: []int{a.DoneIndex, s.Index}, Roles: Roles{RoleHolder: a.DoneIndex},
		suspects: f.Blame(o.since(s), s.T),
		Summary: fmt.Sprintf("a command of %s took away its own token on %s at %s, while it still believed in the hold granted at %s and had not released it%s.",
			s.Client, s.Node, f.At(s.T), f.At(a.Done), o.whyRemoved(a, s))})
}

// mayHaveOtherToken reports whether the token that the trace gives to a hold may be another thread's. The trace does
// not show which thread has sent a command, so a hold gets its client's token that most nodes have:
//
//	0    c1's thread 0 gets the vote of n1, token c1#1, and thread 1 those of n2 and n3, token c1#2
//	0.1  thread 0 miscounts, and believes
//	0.2  thread 1 removes c1#2, which is its right
func (f evidence) mayHaveOtherToken(a *facts.Acquisition) bool {
	writesOtherToken := func(s *facts.Touch) bool { return s.Made() && s.Key == a.Key && s.Owner != a.Alias }
	isOfOtherThread := func(b *facts.Acquisition) bool { return b.Thread != a.Thread && b.InvokeIndex < a.DoneIndex }
	return f.Quorum() > 1 && slices.ContainsFunc(f.Keys.During(a), writesOtherToken) &&
		slices.ContainsFunc(f.AcquisitionsOf(a.Client), isOfOtherThread)
}

// whyRemoved returns the clause that explains why a client removed the token of its hold a, or "".
func (o *ownershipChecker) whyRemoved(a *facts.Acquisition, s *facts.Touch) string {
	delayed := o.facts.HeldUp(s.Client, s.Node, a.Done)
	switch {
	case !delayed && o.facts.extending(a, s.Index):
		return ": this happened during its own extend"
	case delayed || len(o.byToken[s.Before]) > 1:
		return ": an old request acted on a newer hold"
	}
	return ""
}

// extending reports whether an extend of a is in progress at an event.
func (f evidence) extending(a *facts.Acquisition, index int) bool {
	for i := index; i > a.DoneIndex; i-- {
		if op := f.History.Events[i].Op; op != nil && op.F == history.Extend && f.ByAcq[op.Acq] == a {
			return op.Type == history.Invoke
		}
	}
	return false
}

// otherThread returns the acquisition of another thread of the same client whose pending call
// removed a's token. It returns nil if the command may be an older, delayed request.
//
//	0    c1's thread 0 acquires, token c1#1
//	10   the key ends; thread 1 acquires, and the lock object writes c1#1 again
//	12   thread 0 releases, finds c1#1, and deletes thread 1's hold
func (f evidence) otherThread(a *facts.Acquisition, s *facts.Touch) *facts.Acquisition {
	if f.HeldUp(s.Client, s.Node, s.T) {
		return nil
	}
	for _, b := range f.Acquisitions {
		if b.InvokeIndex > s.Index {
			break
		}
		if b.Client != s.Client || b.Lock != a.Lock || b.Thread == a.Thread {
			continue
		}
		acquiring := b.Pending() || s.Index < b.DoneIndex
		releasing := b.ReleaseIndex >= 0 && b.ReleaseIndex < s.Index && (b.ReleaseDoneIndex < 0 || s.Index < f.Soon(b.ReleaseDoneIndex))
		if acquiring || releasing {
			return b
		}
	}
	return nil
}

// holder returns the acquisition whose token a command found in the key, if it believed at that
// time. Acquisitions are in invoke order, so only the last few before the command are searched.
func (o *ownershipChecker) holder(s *facts.Touch) *facts.Acquisition {
	all, slack, t := o.byToken[s.Before], o.facts.Slack(), s.T
	n := sort.Search(len(all), func(i int) bool { return all[i].Invoked > t })
	for i := n - 1; i >= max(0, n-facts.MostThreads); i-- {
		if o.facts.IsOf(s.Key, all[i].Lock) && slices.ContainsFunc(all[i].Belief, func(b facts.Interval) bool { return b.From <= t && t < b.To-slack }) {
			return all[i]
		}
	}
	return nil
}

// since returns when the command's client began its current or recent holds: a fault that delayed
// the command was active from then on. It searches only the last few acquires.
func (o *ownershipChecker) since(s *facts.Touch) int64 {
	const back = 64
	from, all := s.T, o.facts.Acquisitions
	n := sort.Search(len(all), func(i int) bool { return all[i].Invoked > s.T })
	recent := s.T - int64(o.facts.History.Header.TTL)
	for _, a := range all[max(0, n-back):n] {
		if a.Client == s.Client && a.Held() && (a.ReleaseDone == 0 || a.ReleaseDone > recent) {
			from = min(from, a.Invoked)
		}
	}
	return from
}
