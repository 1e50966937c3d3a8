package judge

import (
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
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
