package checker

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/checker/facts"
)

// Kinds of a validity violation.
const (
	// TooLate: the reported validity ends after the server's expiry.
	TooLate = "too-late"
	// OverAtGrant: the lease had already ended when the acquire returned.
	OverAtGrant = "over-at-grant"
)

// expiryTolerance is how far a reported validity may exceed the server's expiry. The server counts
// whole milliseconds, and a key exists until its last one has passed.
const expiryTolerance = 2 * time.Millisecond

// validity compares the validity reported to a holder with the server's expiry. That is the expiry
// last set for the acquisition or, with several nodes, the time until which a quorum keeps the
// token. It is taken as set: later faults, such as a clock jump, are left to the lease check.
//
// Every lock is checked for grants that have already ended when the acquire returns, since a lock
// that reports no validity must check the time itself:
//
//	0     c1's SET runs, TTL 10; the reply is slow
//	12    c1 hears "yes", and believes in a key that is gone
//
// Pauses of the client are subtracted. One may fall between the lock's last check and the recording
// of its result, which no lock can prevent.
func validity(f evidence) Result {
	r := Result{Verdict: Pass, Applies: true}
	var found []Found
	judged := 0
	worst := int64(-facts.Never)
	for _, a := range f.Holds() {
		if a.Alias == "" {
			continue
		}
		judged++
		if v, ok := f.expiredAtGrant(a); ok {
			found = append(found, v)
		}
		for _, i := range a.Told {
			end, ok := f.serverEnd(a, i)
			if !ok {
				continue
			}
			until := f.UntilAt(i)
			end = min(end, facts.Farthest) // avoids overflow for a key without an expiry
			worst = max(worst, until-end)
			if until-end > int64(expiryTolerance)+f.Slack() {
				found = append(found, Found{Kind: TooLate, Ops: []int{a.DoneIndex, i}, Roles: Roles{RoleHolder: a.DoneIndex, RoleAnswer: i},
					suspects: f.Active(a.Invoked, f.History.Events[i].T),
					Summary: fmt.Sprintf("%s was told at %s that its lease lasts until %s, but the server keeps its token until %s only: %s too long.",
						a.Client, f.At(f.History.Events[i].T), f.At(until), f.At(end), f.Long(until-end))})
				break // one violation per acquisition is enough
			}
			if f.lacksDrift(end - until) {
				found = append(found, f.missingDrift(a, i, end))
				break
			}
		}
	}
	r.Figures = map[string]float64{"judged": float64(judged), "violations": float64(len(found))}
	if worst > -facts.Never {
		r.Figures["told_beyond_expiry_seconds"] = float64(worst) / 1e9
	}
	if judged == 0 {
		r.Verdict, r.Reason = Unknown, "no granted acquisition's token was seen on a node"
	}
	return r.withViolations(found, []string{TooLate, OverAtGrant, NoDrift})
}

// missingDrift describes the validity that an event reported for a key that expires at end.
func (f evidence) missingDrift(a *facts.Acquisition, reply int, end int64) Found {
	return Found{Kind: NoDrift, Ops: []int{a.DoneIndex, reply}, Roles: Roles{RoleHolder: a.DoneIndex, RoleAnswer: reply},
		Summary: fmt.Sprintf("%s was told that its lease lasts until %s, and the server keeps its token until %s: "+
			"the declared drift allowance of %g TTL is missing.",
			a.Client, f.At(f.UntilAt(reply)), f.At(end), f.History.Header.Drift)}
}

// expiredAtGrant finds a grant whose lease had ended when the acquire returned.
func (f evidence) expiredAtGrant(a *facts.Acquisition) (Found, bool) {
	end, ok := f.serverEnd(a, a.DoneIndex)
	if !ok {
		return Found{}, false
	}
	what := "the server's key had ended"
	if f.History.Events[a.DoneIndex].Op.Until != nil && f.UntilAt(a.DoneIndex) < end {
		end, what = f.UntilAt(a.DoneIndex), "the validity that it was told had ended"
	}
	late := facts.After(end, expiryTolerance+time.Duration(f.Slack()))
	if a.Done <= late || a.Done-f.Paused(a.Client, a.Invoked, a.Done) <= late {
		return Found{}, false
	}
	return Found{Kind: OverAtGrant, Ops: []int{a.InvokeIndex, a.DoneIndex}, Roles: Roles{RoleHolder: a.DoneIndex, RoleCall: a.InvokeIndex, RoleAnswer: a.DoneIndex},
		suspects: f.Active(a.Invoked, a.Done),
		late:     []overdue{{client: a.Client, Interval: facts.Interval{From: a.Invoked, To: a.Done}, by: a.Done - f.Paused(a.Client, a.Invoked, a.Done) - late}},
		Summary: fmt.Sprintf("%s was told at %s that it holds %s (asked at %s), when %s at %s, %s earlier: the grant was over before it began.",
			a.Client, f.At(a.Done), f.TheLock(a.Lock), f.At(a.Invoked), what, f.At(end), f.Long(a.Done-end))}, true
}

// renewedToTheSame reports whether a command set the expiry that the key already had. That can
// happen after a clock is set back, and still lengthens the lease in real time:
//
//	0   SET PX 10; the node's clock, which is 5 ahead, reads 5: the key ends at 15
//	3   the clock is put right and reads 3
//	5   PEXPIRE 10: the key ends at 15, as it did before
func (f evidence) renewedToTheSame(s *facts.Touch) bool {
	return s.Owner == s.Before && s.Owner != "" && s.Writes() &&
		s.PTTL >= f.History.Header.TTL.Milliseconds()-f.Keys.Noise
}

// serverEnd returns the time until which a quorum of nodes keeps an acquisition's token, as set by
// its client's commands before an event.
func (f evidence) serverEnd(a *facts.Acquisition, before int) (int64, bool) {
	ends := map[string]int64{}
	for _, s := range f.Keys.Of(a.Client, a.InvokeIndex, f.Soon(max(before, a.DoneIndex))) {
		if s.Key != a.Key || !s.Wrote() && !f.renewedToTheSame(s) || !facts.Carries(s.Owner, a.Alias) {
			continue
		}
		ends[s.Node] = facts.Never
		if s.PTTL >= 0 {
			ends[s.Node] = facts.After(s.T, facts.Millis(s.PTTL))
		}
	}
	if len(ends) < f.Quorum() {
		return 0, false
	}
	return slices.Sorted(maps.Values(ends))[len(ends)-f.Quorum()], true
}
