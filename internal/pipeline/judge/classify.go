package judge

import (
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/nemesis"
)

// Setup is what classification needs to know that a history does not record.
type Setup struct {
	// External is true if the lock is not written in Go.
	External bool
	// Sessions is true if the lock's owner is a connection.
	Sessions bool
	// InvalidTTL is true if the lock was built with a TTL that no lease can have.
	InvalidTTL bool
	// InvalidExtendTTL is true if holders asked for an extension that no lease can have.
	InvalidExtendTTL bool
	// NoRetries is true if the lock was built with a retry count below one.
	NoRetries bool
	// Deprecated: LeaseEndsFirst is never set or read. Programs can name it through verdict.SetupOf.
	LeaseEndsFirst bool
}

// Check runs all checks on a history and classifies their violations.
func Check(h *history.History, setup Setup) []checker.Result {
	results := checker.Judge(h)
	if why := undeclaredFixedTTL(h, results); why != "" && !setup.InvalidTTL { // a lock may replace an invalid TTL
		return Skipped(why)
	}
	Classify(h, results, setup)
	return results
}

// WorldCheck names the only result of a run that its world could not run properly.
const WorldCheck = "world"

// Skipped returns the results of such a run.
func Skipped(reason string) []checker.Result {
	return []checker.Result{{Name: WorldCheck, Verdict: checker.Unknown, Applies: true, Reason: reason}}
}

// Classify sets the severity of every violation in results, and the title and advice of the
// first violation of each kind, severity and command.
func Classify(h *history.History, results []checker.Result, setup Setup) {
	if !slices.ContainsFunc(results, func(r checker.Result) bool { return len(r.Violations) > 0 }) {
		return
	}
	run := &evidence{Setup: setup, Facts: facts.Gather(h), results: results}
	for _, r := range results {
		described := map[[3]string]bool{}
		for i := range r.Violations {
			v := violation{evidence: run, check: r.Name, Found: &r.Violations[i]}
			v.Severity = checks.Describe(r.Name, v.Kind).Severity
			v.Threads = v.Threads || v.admittedByThread()
			e := findExemption(v)
			if e != nil {
				v.Severity, v.Exemption = e.Severity, e.Name
			}
			if key := [3]string{v.Kind, v.Exemption, v.origin()}; !described[key] {
				described[key] = true
				v.Title, v.Fix = v.describe(e)
			}
		}
	}
}

// evidence is what is known about one run.
type evidence struct {
	Setup
	*facts.Facts
	results []checker.Result
}

// violation is one violation in the context of its run.
type violation struct {
	*evidence
	*checker.Found
	check string
}

func (e *evidence) has(ability string) bool { return e.History.Header.Has(ability) }

// notifies reports whether the lock has a way to tell its holder that a lease has ended.
func (e *evidence) notifies() bool { return e.has(impl.AbilityUntil) || e.has(impl.AbilityLost) }

// renews reports whether the lock claims to renew its leases, or was seen to.
func (e *evidence) renews() bool {
	return e.has(impl.AbilityRenews) || slices.ContainsFunc(e.results, func(r checker.Result) bool { return r.Name == checks.Renewal && r.Applies })
}

// granted reports whether any acquire succeeded.
func (e *evidence) granted() bool {
	return slices.ContainsFunc(e.Acquisitions, (*facts.Acquisition).Held)
}

// any reports whether the run has a violation of a check that satisfies match.
func (e *evidence) any(check string, match func(checker.Found) bool) bool {
	return slices.ContainsFunc(e.results, func(r checker.Result) bool { return r.Name == check && slices.ContainsFunc(r.Violations, match) })
}

// passed reports whether a check has passed in the run.
func (e *evidence) passed(check string) bool {
	return slices.ContainsFunc(e.results, func(r checker.Result) bool { return r.Name == check && r.Verdict == checker.Pass })
}

// acquisition returns the acquisition whose event has a role in the violation, or nil.
func (v violation) acquisition(role checker.Role) *facts.Acquisition {
	if i := v.Roles.Event(role); i >= 0 && v.History.Events[i].Op != nil {
		return v.ByAcq[v.History.Events[i].Op.Acq]
	}
	return nil
}

// admittedByThread reports whether a grant without a key is that of a thread which was admitted
// beside another thread of its client.
func (v violation) admittedByThread() bool {
	grant := v.Roles.Event(checker.RoleHolder)
	return v.Kind == checker.NeverThere && v.any(checks.Exclusion, func(o checker.Found) bool {
		return o.Threads && o.Roles.Event(checker.RoleRival) == grant
	})
}

// faults returns the faults that had begun by the violation's last event.
func (v violation) faults() []facts.Fault {
	if len(v.Ops) == 0 || v.check == checks.Liveness || v.check == checks.Orphans { // these last beyond their events
		return v.Faults
	}
	end := v.History.Events[slices.Max(v.Ops)].T
	return slices.DeleteFunc(slices.Clone(v.Faults), func(f facts.Fault) bool { return f.Start > end })
}

// pause returns a pause of a client while it acquired or held one of the violation's leases.
func (v violation) pause() (facts.Fault, bool) {
	for _, f := range v.Faults {
		for _, a := range []*facts.Acquisition{v.acquisition(checker.RoleHolder), v.acquisition(checker.RoleRival)} {
			if a != nil && isPause(f) && slices.Contains(f.On, a.Client) && f.Stop >= a.Invoked && f.Start <= a.BeliefEnd {
				return f, true
			}
		}
	}
	return facts.Fault{}, false
}

func isPause(f facts.Fault) bool { return f.Fault == nemesis.Pause{}.Kind() }

// pausedBeforeWrite reports whether the holder was paused when its work was done, so that no
// notification could reach it before its write.
func (v violation) pausedBeforeWrite() bool {
	f, ok := v.pause()
	if !ok {
		return false
	}
	for _, e := range slices.Backward(v.History.Events[:f.StartIndex]) {
		if e.Op != nil && slices.Contains(f.On, e.Op.Client) {
			return slices.Contains([]string{history.Worked, history.Check, history.Write}, e.Op.F)
		}
	}
	return false
}

// lostNodes returns the nodes that had lost data by the time of the violation, and those whose
// clocks had been changed.
func (v violation) lostNodes() (data, clocks []string) {
	// Without a complete trace there is no record of which keys a restart or a flush removed.
	blind := v.Untraced() != "" || len(v.History.Header.Untraced) > 0
	for _, f := range v.faults() {
		switch f.Fault {
		case nemesis.Clock{}.Kind():
			if !v.hasClockOffset() {
				clocks = append(clocks, f.On...)
			}
		case nemesis.Failover{}.Kind(), history.Promotion:
			data = append(data, f.On...)
		case nemesis.Kill{}.Kind(), nemesis.Flush{}.Kind(), nemesis.Evict{}.Kind():
			for _, node := range f.On {
				if blind || slices.ContainsFunc(v.History.Events, func(e history.Event) bool {
					return e.Server != nil && e.Server.Cmd == history.Lostkeys && e.Server.Node == node
				}) {
					data = append(data, node)
				}
			}
		}
	}
	return data, clocks
}

// hasClockOffset reports whether the only fault of a strict run has set the servers' clocks before the first command.
// That is no jump: it stands for clients whose clocks are wrong.
func (e *evidence) hasClockOffset() bool {
	if !e.History.Header.Strict || len(e.Faults) != 1 {
		return false
	}
	// On real servers the jump takes a moment, but no lock can notice one that precedes its first command.
	jump, commands := e.Faults[0], e.Keys.Touches
	isFirst := jump.Start == 0 || len(commands) > 0 && jump.StartIndex < commands[0].Index
	return jump.Fault == nemesis.Clock{}.Kind() && isFirst
}

// lostConnection reports whether a fault may have ended the connection that is the lock. Others
// may evict a subscriber that does not answer, but PostgreSQL waits until the connection is cut.
func (v violation) lostConnection() bool {
	h := &v.History.Header
	return slices.ContainsFunc(v.faults(), func(f facts.Fault) bool {
		return h.Subscribed || h.Topology == string(cluster.Postgres) && f.Fault == nemesis.Cut{}.Kind()
	})
}

// beyondTolerance reports whether more nodes failed than the topology is meant to survive.
func (e *evidence) beyondTolerance(nodes ...[]string) bool {
	tolerated := 0
	if h := &e.History.Header; h.Topology == string(cluster.Independent) {
		tolerated = (h.Nodes - 1) / 2
	}
	return len(slices.Compact(slices.Sorted(slices.Values(slices.Concat(nodes...))))) > tolerated
}

// onlyReplyMissed reports whether the run's only fault lost or delayed the reply to one command.
func (e *evidence) onlyReplyMissed() bool {
	if len(e.Faults) != 1 {
		return false
	}
	deed := cluster.Deed(e.History.Events[e.Faults[0].StartIndex].Nemesis.Deed)
	return deed == cluster.LoseReply || deed == cluster.DelayReply
}

// rejectedRelease returns the code of the error with which a healthy server rejected the last command
// of a failed release, or "". A retry would get the same reply.
func (e *evidence) rejectedRelease() string {
	for _, a := range e.Acquisitions {
		if len(e.Faults) > 0 || a.ReleaseDoneIndex < 0 || a.ReleaseOutcome == history.OK {
			continue
		}
		code := ""
		for _, ev := range e.History.Events[a.ReleaseIndex:a.ReleaseDoneIndex] {
			if s := ev.Server; s != nil && s.Client == a.Client && s.Reply != "" {
				code, _, _ = strings.Cut(s.Reply, " ")
			}
		}
		if code == crossSlot || code == "WRONGTYPE" || code == "ERR" {
			return code
		}
	}
	return ""
}

const crossSlot = "CROSSSLOT"

// crossesSlots reports whether a Redis Cluster refused a command because its keys are in several slots.
func (v violation) crossesSlots() bool {
	return slices.ContainsFunc(v.History.Events, func(e history.Event) bool {
		return e.Server != nil && strings.HasPrefix(e.Server.Reply, crossSlot)
	})
}
