package confirm

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
)

// violation is a violation together with the check that found it.
type violation struct {
	check string
	checker.Found
}

func (v violation) holder() int { return v.Roles.Event(checker.RoleHolder) }

// confirmedInRun returns the harm in the run itself that confirms a suspicion, or nil.
//
//	1    c1 is granted the lock
//	2    c2 deletes its key: a suspicion
//	3    c3 is granted the lock beside c1: it is confirmed
func (b *confirmer) confirmedInRun(check string, v checker.Found) *checker.Shown {
	if v.Kind == checker.NeverThere && !slices.ContainsFunc(b.h.Events, isCommand) {
		return &checker.Shown{Check: check, Kind: v.Kind, Seen: "No client sent a command to any server: clients on different machines would all hold the lock."}
	}
	if v.Kind == checker.FalseNotice && b.mistookOwnRelease(v) {
		return &checker.Shown{Check: check, Kind: v.Kind, Seen: "A command of the holder reached the node after its release had deleted the key. An earlier release gave no such notice."}
	}
	if loss, ok := b.hiddenLoss(v); ok {
		if shown := b.confirmedInRun(checks.LossNotice, loss); shown != nil {
			return shown
		}
	}
	s := b.suspect(check, v)
	// A key with the right TTL blocks others for that long too, and the lock may end its leases by other means.
	if h := &b.h.Header; judge.OutlastsTTL(v.Kind) && h.LivenessBound <= h.TTL {
		return nil
	}
	for _, harm := range b.harm.about(s) {
		isPredicted := s.seenByCallers(harm) || s.misledHolder(harm) || s.leftHolderUnaware(harm) || s.caused(harm)
		if isPredicted && (harm.Kind != checker.NoGrant || s.isAmong(blockers(b.facts.Facts, waitOf(b.facts, harm)))) {
			return &checker.Shown{Check: harm.check, Kind: harm.Kind, Seen: harm.Summary}
		}
	}
	return nil
}

// mistookOwnRelease reports whether a false notice followed a command that found the key deleted
// by the holder's own release, in a lock that does not signal the end of every hold in that way.
func (b *confirmer) mistookOwnRelease(v checker.Found) bool {
	a := b.facts.ByAcq[b.h.Events[v.Roles[checker.RoleHolder]].Op.Acq]
	isCalm := b.facts.Hindrance(a.Client, "", a.Invoked-int64(b.ttl), a.Invoked-1, b.facts.Slight()) == nil
	silent := isCalm && b.firstSilentRelease() < a.Invoked
	deleted := false
	for _, s := range b.facts.Keys.Of(a.Client, a.ReleaseIndex, v.Roles[checker.RoleAnswer]) {
		if s.Key != a.Key || s.Owner != "" {
			continue
		}
		if deleted {
			return silent && b.h.Header.Nodes == 1
		}
		deleted = s.Before == a.Alias
	}
	return false
}

// findSilentRelease returns when the first release succeeded without a loss notice, or [facts.Never].
func (b *confirmer) findSilentRelease() int64 {
	first := int64(facts.Never)
	for _, a := range b.facts.Holds() {
		if a.ReleaseOutcome == history.OK && a.Noticed < 0 && !b.h.Events[a.ReleaseDoneIndex].Op.Notified {
			first = min(first, a.ReleaseDone)
		}
	}
	return first
}

// hiddenLoss returns the loss that a client did not notice because its renewal extended the
// next holder's key and so succeeded. Whatever confirms that loss confirms the renewal's bug.
func (b *confirmer) hiddenLoss(v checker.Found) (checker.Found, bool) {
	if renewal := command(v); v.Kind == checker.ForeignExtend && renewal >= 0 {
		for _, w := range b.unnoticed[b.facts.AcquisitionAt(renewal)] {
			if loss, answer, ok := unnoticedSpan(w); ok && loss < renewal && renewal < answer &&
				b.h.Events[answer].Op.Client == b.h.Events[renewal].Server.Client {
				return w, true
			}
		}
	}
	return v, false
}

// unnoticedSpan returns the events between which a holder was unaware of a loss. A token that
// the servers never had was not lost.
func unnoticedSpan(v checker.Found) (loss, answer int, ok bool) {
	loss, answer = v.Roles.Event(checker.RoleLoss), v.Roles.Event(checker.RoleAnswer)
	return loss, answer, loss >= 0 && loss <= answer && loss != v.Roles.Event(checker.RoleHolder)
}

// seenByCallers reports whether the harm is the suspected violation itself: the same wrong
// answer, or a lock that nobody gets.
func (s *suspicion) seenByCallers(harm violation) bool {
	return s.check == harm.check &&
		(harm.Kind == checker.NoGrant || slices.ContainsFunc(harm.Ops, func(i int) bool { return slices.Contains(s.Ops, i) }))
}

// misledHolder reports whether a rival acquired the lock before the end of validity that the
// holder had been given.
func (s *suspicion) misledHolder(harm violation) bool {
	return s.Kind == checker.TooLate && harm.Kind == checker.Overrun && harm.holder() == s.holder() &&
		!s.byServers(harm) && s.timeOf(harm, checker.RoleRival) < s.facts.UntilAt(s.Roles[checker.RoleAnswer])
}

// leftHolderUnaware reports whether a rival acquired the lock after a lease had expired and
// before the lock notified its holder, which was running all the time.
func (s *suspicion) leftHolderUnaware(harm violation) bool {
	loss, answer, ok := unnoticedSpan(s.Found)
	isOwnOverrun := harm.Kind == checker.Overrun && harm.holder() == s.holder()
	if s.check != checks.LossNotice || !ok || !isOwnOverrun || s.byServers(harm) {
		return false
	}
	expiry, reply := s.h.Events[loss], s.h.Events[answer]
	return s.h.Header.Has(impl.AbilityLost) && expiry.Server != nil && expiry.Server.Cmd == history.Expired &&
		s.facts.Paused(reply.Op.Client, s.timeOf(harm, checker.RoleHolder), reply.T) < s.facts.Slight()
}

// caused reports whether the harm is what the suspicion predicts, happened to an affected
// holder afterwards, and has no other explanation.
func (s *suspicion) caused(harm violation) bool {
	if !checks.LeadsTo(s.check, harm.check) || !checks.Predicts(s.Kind, harm.check) {
		return false
	}
	// A holder that is wrongly reassured is harmed by any rival since the loss, whatever its cause.
	if s.check == checks.Continuity || s.ignoredLoss {
		return s.follows(harm, s.timeOf(s.violation, checker.RoleLoss))
	}
	return s.follows(harm, s.at) && !s.explainedByDataLoss(harm)
}

// follows reports whether the harm happened to one of the affected holders at or after a
// time. An overrun, and the damage that it does, is no evidence of a defect in the lock.
func (s *suspicion) follows(harm violation, from int64) bool {
	affected := slices.ContainsFunc(s.holders, func(a *facts.Acquisition) bool { return a.DoneIndex == harm.holder() })
	switch harm.Kind {
	case checker.NoGrant:
		wait := waitOf(s.facts, harm)
		mayLast := judge.OutlastsTTL(s.Kind) || s.Kind == checker.KeptAlive || s.Kind == checker.ForeignExtend
		return wait.To >= from && (mayLast || wait.From <= max(from, s.free)+int64(s.ttl))
	case checker.Broken, checker.OverYes:
		return affected && s.timeOf(harm, checker.RoleRival) >= from
	case checker.EarlyNo:
		return affected && s.timeOf(harm, checker.RoleAnswer) >= from
	}
	return false
}

// explainedByDataLoss reports whether a node's data loss is enough to explain the harm. It
// never explains a blocked lock, and the lease check is about the data loss itself unless
// the scenario expects the harm. A command that ended one lease says nothing about the next.
func (s *suspicion) explainedByDataLoss(harm violation) bool {
	byCommand := s.Kind == checker.Overwritten || s.Kind == checker.Deleted
	if s.check == checks.Lease && (!byCommand || harm.holder() == s.holder()) {
		want := s.s.ExpectedOf(s.lock.Name)[harm.check]
		if want == "" || want == string(checker.Pass) {
			return false
		}
	}
	return s.byServers(harm)
}

// byServers reports whether the servers caused a harm of the original run, or may have.
func (b *confirmer) byServers(harm violation) bool {
	return b.facts.Servers(harm.check, &harm.Found).Implicates()
}

// holderSawLoss reports whether the lock had learned of a loss, and did not notify its holder.
func (s *suspicion) holderSawLoss() bool {
	loss, answer, ok := unnoticedSpan(s.Found)
	return ok && s.facts.IgnoredRefusal(s.facts.ByAcq[s.h.Events[s.holder()].Op.Acq], loss, answer)
}

// timeOf returns the time of the event that has a role in a violation.
func (b *confirmer) timeOf(v violation, role checker.Role) int64 { return b.h.Events[v.Roles[role]].T }

// isCommand reports whether an event is a client's command.
func isCommand(e history.Event) bool { return e.Server != nil && e.Server.Client != "" }
