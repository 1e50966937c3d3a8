package judge

import (
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/nemesis"
)

// This file distinguishes a waiter that polls from one that has missed a free lock.

// severalTTLs is the longest wait for a free lock that a leftover key and a poll can explain together.
const severalTTLs = 3

// waitedSeveralTTLs reports whether one call waited for a free lock for longer than [severalTTLs], although
// nothing had come between its client and the servers.
func (v violation) waitedSeveralTTLs() bool {
	wait, longest := v.Wait(), severalTTLs*int64(max(v.History.Header.TTL, v.UsualTTL))
	return slices.ContainsFunc(v.parties, func(a *facts.Acquisition) bool {
		from, to := max(a.Invoked, wait.From), min(a.Done, wait.To)
		return to-from-v.Paused(a.Client, from, to) > longest && !v.metFaultBesidesPause(a.Client, to)
	})
}

// metFaultBesidesPause reports whether a fault that began before a time may have reached a client's requests.
func (v violation) metFaultBesidesPause(client string, before int64) bool {
	isOther := func(party string) bool { return party != client && len(v.AcquisitionsOf(party)) > 0 }
	mayReach := func(on string) bool {
		from, to, _ := strings.Cut(on, "->")
		return !isOther(from) && !isOther(to)
	}
	return slices.ContainsFunc(v.Faults, func(x facts.Fault) bool {
		isRelevant := x.Start < before && x.Fault != nemesis.Pause{}.Kind()
		return isRelevant && (len(x.On) == 0 || slices.ContainsFunc(x.On, mayReach))
	})
}

// pollsForUsualTTL reports whether a wait is too long only because the run has shortened the TTL: it is one sleep
// between two attempts, which is within the bound at the usual TTL.
func pollsForUsualTTL(v violation) bool {
	h := &v.History.Header
	if v.Kind != checker.NoGrant || v.UsualTTL <= h.TTL {
		return false
	}
	wait := v.Wait()
	usualBound := int64(float64(h.LivenessBound) * float64(v.UsualTTL) / float64(h.TTL))
	for _, a := range v.parties {
		for _, sleep := range v.sleeps(a) {
			awake := wait.To - wait.From - max(0, min(sleep.To, wait.To)-max(sleep.From, wait.From))
			if awake <= int64(h.LivenessBound) && sleep.To-sleep.From <= usualBound {
				return v.cite(fmt.Sprintf("%s was not seen to ask between %s and %s, and its usual TTL is %s",
					a.Client, v.At(sleep.From), v.At(sleep.To), v.UsualTTL))
			}
		}
	}
	return false
}

// sleeps returns the interval from each command of an acquire to the next, or to the end of the call. Without a
// trace, the whole call may be one.
func (v violation) sleeps(a *facts.Acquisition) (all []facts.Interval) {
	if v.Untraced() != "" {
		return []facts.Interval{{From: a.Invoked, To: a.Done}}
	}
	for _, e := range v.History.Events[a.InvokeIndex:] {
		if e.T > a.Done {
			break
		}
		if e.Server == nil || e.Server.Client != a.Client {
			continue
		}
		if len(all) > 0 {
			all[len(all)-1].To = e.T
		}
		all = append(all, facts.Interval{From: e.T, To: a.Done})
	}
	return all
}

// noteLateSubscription adds the cause and the advice to the wait of a client that has subscribed too late:
//
//	1.0  c2 is refused
//	1.1  c1 releases the lock, and notifies nobody
//	1.3  c2 subscribes, and does not ask again
func (v violation) noteLateSubscription() {
	waiter := v.acquisition(checker.RoleVictim)
	if v.Kind != checker.NoGrant || v.Severity == checks.Limit || waiter == nil {
		return
	}
	wait, times := v.Wait(), v.Subscriptions[waiter.Client]
	first, _ := slices.BinarySearch(times, waiter.Invoked)
	if first == len(times) || times[first] > wait.To {
		return
	}
	subscribed := times[first]
	before, after := facts.SplitAt(v.Keys.Of(waiter.Client, waiter.InvokeIndex, len(v.History.Events)), subscribed)
	asksAgain := len(after) > 0 && after[0].T < (wait.From+wait.To)/2
	if len(before) == 0 || asksAgain {
		return
	}
	refusal := before[len(before)-1]
	_, later := facts.Split(v.Keys.ByPlace[refusal.Place], refusal.Index)
	meanwhile, _ := facts.SplitAt(later, subscribed)
	isRelease := func(s *facts.Touch) bool { return s.OnlyRemoved() && s.Client != "" && s.Client != waiter.Client }
	i := slices.IndexFunc(meanwhile, isRelease)
	if i < 0 {
		return
	}
	release := meanwhile[i]
	v.Fix = checks.FixAskAfterSubscribing
	v.Ops = append(slices.Clone(v.Ops), refusal.Index, release.Index)
	v.Summary += fmt.Sprintf(" %s subscribed at %s, after the release at %s, and slept without asking again.",
		waiter.Client, v.At(subscribed), v.At(release.T))
}

// subscribesLate reports whether [violation.noteLateSubscription] has found the cause of a wait. It is a defect of its
// own, although its title is that of every other wait.
func subscribesLate(v checker.Found) bool { return v.Fix == checks.FixAskAfterSubscribing }
