package demonstrate

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/nemesis"
)

// harm is what callers saw go wrong in a run, with the events of the run that it names.
type harm struct {
	check string
	checker.Found
}

func harmIn(h *history.History) []harm {
	var callers []int // the place in the run of each event that callers saw
	for i, e := range h.Events {
		if e.Server == nil {
			callers = append(callers, i)
		}
	}
	var all []harm
	for _, r := range checker.Seen(h) {
		for _, v := range r.Violations {
			v.Ops = slices.Clone(v.Ops)
			for i, at := range v.Ops {
				if at >= 0 {
					v.Ops[i] = callers[at]
				}
			}
			all = append(all, harm{check: r.Name, Found: v})
		}
	}
	return all
}

// came finds what a suspicion predicts in the run itself: the holder whose lease was in
// question was harmed from that command on.
//
//	1    c1 is granted the lock
//	2    c2 deletes its key: a suspicion
//	3    c3 is granted the lock beside c1: it has come true
func (b *bench) came(check string, v checker.Found) *checker.Shown {
	if v.Kind == checker.NeverThere && !slices.ContainsFunc(b.h.Events, asks) {
		return &checker.Shown{Check: check, Kind: v.Kind, Seen: "No client sent a command to any server: clients on different machines would all hold the lock."}
	}
	if unheard, ok := b.keptFromNotice(v); ok {
		if shown := b.came(checks.LossNotice, unheard); shown != nil {
			return shown
		}
	}
	at, holders := b.moment(v), b.holders(v)
	knew := check == checks.LossNotice && b.knew(v, holders)
	if knew || check == checks.Continuity { // who came in since is there still, when the holder is told wrongly
		at = b.h.Events[v.Ops[1]].T // the loss
	}
	for _, x := range b.harm {
		if b.sameAnswer(check, v, x) || b.misled(v, x) || checks.LeadsTo(check, x.check) && checks.Predicts(v.Kind, x.check) && b.harms(x, at, holders) && (knew || !b.excused(check, x) || b.afterTheLoss(v, x)) {
			return &checker.Shown{Check: x.check, Kind: x.Kind, Seen: x.Summary}
		}
	}
	return nil
}

// keptFromNotice finds the loss of which a holder heard nothing because its renewal lengthened
// the next holder's key, and was told yes.
func (b *bench) keptFromNotice(v checker.Found) (checker.Found, bool) {
	sent := command(b.h, v)
	if v.Kind != checker.ForeignExtend || sent < 0 {
		return v, false
	}
	for _, w := range b.unnoticed {
		if len(w.Ops) == 3 && w.Ops[1] < sent && sent < w.Ops[2] && b.h.Events[w.Ops[0]].Op.Client == b.h.Events[sent].Server.Client {
			return w, true
		}
	}
	return v, false
}

// sameAnswer says whether callers themselves know what the keys on a server suggest: that
// this answer was wrong, or that nobody gets the lock.
func (b *bench) sameAnswer(check string, v checker.Found, x harm) bool {
	return check == x.check && (x.Kind == checker.NoGrant || slices.ContainsFunc(x.Ops, func(i int) bool { return slices.Contains(v.Ops, i) }))
}

// misled says whether another client was let in before the end that a holder had been told.
func (b *bench) misled(v checker.Found, x harm) bool {
	return v.Kind == checker.TooLate && x.Kind == checker.Overrun && !b.lossy &&
		x.Ops[0] == v.Ops[0] && b.h.Events[x.Ops[1]].T < b.facts.UntilAt(v.Ops[1])
}

// excused says whether lost data is reason enough for a harm. It is none to say that a lock
// was held all the time.
func (b *bench) excused(check string, x harm) bool {
	return b.lossy && x.check != checks.Liveness && check != checks.Continuity && (check != checks.Lease || b.expects(x.check))
}

// afterTheLoss says whether a client's own release let somebody in beside a holder that had lost
// nothing: the node had granted its lease when all data that was to be lost was gone.
func (b *bench) afterTheLoss(v checker.Found, x harm) bool {
	if v.Kind != checker.StaleRelease || x.Kind != checker.Broken || x.Ops[0] != v.Ops[0] || clockSet(b.h) {
		return false
	}
	began := b.facts.ByAcq[b.h.Events[x.Ops[0]].Op.Acq].LeaseStart
	return !slices.ContainsFunc(b.h.Events, func(e history.Event) bool {
		return e.T >= began && e.Server != nil && e.Server.Cmd == history.Lostkeys
	})
}

// knew says whether a lock that tells of losses had asked its only node about one, a quarter of
// a TTL before its holder was last seen to know nothing, and no fault can have kept the answer away.
func (b *bench) knew(v checker.Found, holders []*checker.Acquisition) bool {
	if len(v.Ops) != 3 || v.Ops[1] < 0 || v.Ops[1] > v.Ops[2] || b.h.Header.Nodes != 1 || !b.h.Header.Has(impl.AbilityLost) ||
		slices.ContainsFunc(b.facts.Faults, func(x checker.Fault) bool { return x.Fault != nemesis.Flush{}.Kind() }) {
		return false
	}
	seen := b.h.Events[v.Ops[2]]
	loser := slices.IndexFunc(holders, func(a *checker.Acquisition) bool { return a.DoneIndex == v.Ops[0] })
	return loser >= 0 && b.s.Workload.Threads <= 1 && slices.ContainsFunc(b.h.Events[v.Ops[1]:v.Ops[2]], func(e history.Event) bool {
		return asks(e) && e.Server.Client == seen.Op.Client && e.T < seen.T-int64(b.share(0.25)) && e.Server.Key == holders[loser].Key
	})
}

// asks says whether an event is a command of a client.
func asks(e history.Event) bool { return e.Server != nil && e.Server.Client != "" }

// expects says whether the scenario of the run foresees the violation of a check.
func (b *bench) expects(check string) bool {
	want := b.s.ExpectedOf(b.lock.Name)[check]
	return want != "" && want != string(checker.Pass)
}

// harms says whether a harm befell one of some holders after a moment. A holder that
// outlives its lease, and what it then damages, is no sign of what was done to the lock.
func (b *bench) harms(x harm, from int64, holders []*checker.Acquisition) bool {
	switch x.Kind {
	case checker.NoGrant: // it is about the end of the run
		return true
	case checker.Broken, checker.OverYes, checker.EarlyNo: // the first event is the grant, the second what contradicts it
		return b.h.Events[x.Ops[1]].T >= from &&
			slices.ContainsFunc(holders, func(a *checker.Acquisition) bool { return a.DoneIndex == x.Ops[0] })
	}
	return false
}
