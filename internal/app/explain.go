package app

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/checker/checks"
)

// cause explains why a run failed.
type cause struct {
	kind string
	// culprit is the index of the event at which it shows, or -1.
	culprit int
	// facts are what the trace proves.
	facts string
}

// description is what is known about a kind of cause.
type description struct {
	severity   checks.Severity
	title, fix string
}

const fence = "Make the data refuse a stale write: a conditional update, a unique key or a fencing token."

const keepRenewing = "Keep renewing after an error and during shutdown, or stop the work when renewal ends. " +
	"If your library cannot, make the TTL longer than the work."

var descriptions = map[string]description{
	"never-expires":       {checks.Bug, "a lock without an expiry stays taken for ever", "Set the TTL in the command that takes the lock."},
	"waits-forever":       {checks.Bug, "workers wait for ever", "Take locks in one order, release them on every path, and give each wait a timeout."},
	"deadlock":            {checks.Bug, "workers wait for each other's locks", "Take the locks in one order, or release the first when the second is taken."},
	"foreign-release":     {checks.Bug, "a worker deletes another worker's lock", "Release only a lock that was acquired, by comparing a unique token and deleting in one script."},
	"foreign-extension":   {checks.Bug, "a worker extends another worker's lock", "Extend only a lock that is still your own, by comparing a unique token and extending in one script."},
	"loss-ignored":        {checks.Bug, "a worker goes on writing after Redis has answered that its lock is gone", "Stop the work when an extension or an ownership check fails."},
	"renewal-stops":       {checks.Bug, "the lease is no longer renewed while the work goes on", keepRenewing},
	"lease-revived":       {checks.Bug, "a renewal takes the lock again after another worker has had it", "Let the renewal fail if the key is gone, and stop the work."},
	"renewal-fails":       {checks.Bug, "Redis rejects the renewal, and the work outlasts the lease", "Correct the renewal, and stop the work when it fails. After NOSCRIPT, send the script itself with EVAL."},
	"work-outlasts-lease": {checks.Bug, "the work takes longer than the lease", "Renew the lease while working, or make the TTL longer than the work."},
	"write-after-release": {checks.Bug, "a write is completed after the lock was released", "Commit or await the write before releasing the lock."},
	"write-without-lock":  {checks.Bug, "a worker writes although it did not get the lock", "Do the work only if the acquire succeeded."},
	"race":                {checks.Bug, "the invariant breaks, and the cause was not determined", ""},
	"interrupted":         {checks.Bug, "the invariant breaks after a fault, and the cause was not determined", ""},

	"paused-holder":  {checks.Limit, "a holder that is paused beyond its lease breaks the invariant", fence},
	"slow-call":      {checks.Limit, "a call that takes longer than the lease breaks the invariant", "Renew the lease while waiting. " + fence},
	"delayed-holder": {checks.Limit, "a holder that a fault delays beyond its lease breaks the invariant", fence},
	"marker-expired": {checks.Limit, "a worker that comes after the key has expired breaks the invariant", "Record in the data that the work is done."},
	"clock-ahead":    {checks.Limit, "a worker whose clock is ahead breaks the invariant", "Let the server decide when a lease ends: use a TTL, or its own time."},
	"failover":       {checks.Limit, "a failover that loses writes breaks the invariant", "Keep the data in a store that does not lose writes. " + fence},
}

// evidence is a trace with what can be derived from it.
type evidence struct {
	*Trace
	*locks
	profile *Profile
	// sites has the sites of the requests to Redis that each source line makes.
	sites map[string]map[string]bool
}

func examine(t *Trace, p *Profile) evidence {
	v := evidence{t, findLocks(t, p), p, map[string]map[string]bool{}}
	for i := range t.Events {
		if e := &t.Events[i]; e.Line != "" && e.Kind == "redis" && v.requests[i] == "" {
			if v.sites[e.Line] == nil {
				v.sites[e.Line] = map[string]bool{}
			}
			v.sites[e.Line][e.site()] = true
		}
	}
	return v
}

// rule returns nil if it does not apply.
type rule func(evidence) *cause

// rules are tried in order. Each states only what the accesses to a lock's key prove. The bugs
// before the limits are those that the program could avoid although it has lost its lease.
var rules = []rule{
	evidence.neverExpires, evidence.waitsForever,
	evidence.failover, evidence.clockAhead, evidence.deadlock, evidence.foreignRelease, evidence.lossIgnored, evidence.leaseEnded,
	evidence.writeAfterRelease, evidence.writeWithoutLock, evidence.unexplained,
}

// explain returns why a run failed, or nil if it did not.
func (v evidence) explain() *cause {
	applicable := rules
	if v.Unchecked {
		applicable = slices.Concat(lockRules, uncheckedRules)
	} else if v.Broken == "" || v.onlyUndone() {
		applicable = lockRules
	}
	c := v.firstCause(applicable)
	if c != nil && descriptions[c.kind].severity == checks.Limit { // it does not excuse these
		return cmp.Or(v.renewalAbandoned(), v.foreignExtension(), v.leaseRevived(), c)
	}
	return c
}

func (v evidence) firstCause(rules []rule) *cause {
	for _, applies := range rules {
		if c := applies(v); c != nil {
			return c
		}
	}
	return nil
}

// onlyUndone reports whether the invariant fails because it demands work that a fault kept
// workers from doing. That is no damage, unless another worker was still trying after a lease
// had passed, and did not do it either.
func (v evidence) onlyUndone() bool {
	if v.Broken == "" || v.Repeated >= 0 || v.profile.Needed == 0 || v.Plan.Fault == NoFault {
		return false
	}
	done, late := 0, false
	for i, exit := range v.Exits {
		ended := exit.Killed || v.Plan.hits(i+1, func(f Fault) bool { return f == Terminate })
		if v.work(v.Trace, i+1) >= v.profile.Work && !ended {
			done++
		}
		late = late || i+1 != v.Plan.Worker && i+1 != v.Plan.Earlier.Worker && v.Struck >= 0 && v.last(i+1) > max(v.Events[v.Struck].At+v.Plan.For, v.Elected)+v.profile.ttl()
	}
	if v.profile.Needed > 1 {
		return done < v.profile.Needed || slices.ContainsFunc(v.Exits, func(e Exit) bool { return e.Status != 0 })
	}
	return (done == 0 || v.profile.Commands > 1) && !late && pattern(v.Verbatim) == pattern(v.profile.Undone)
}

func (v evidence) neverExpires() *cause {
	if !v.Stuck {
		return nil
	}
	h := leftBehind(v.Trace, v.profile)
	if h == nil { // later runs have changed the profile
		return nil
	}
	return &cause{"never-expires", h.acquire, fmt.Sprintf("w%d left %s without a TTL, and a worker that started an hour later could not get it.", h.worker, v.shown(h.key))}
}

// waitsForever applies if, without a fault, a worker that ends when it is alone is still waiting
// for a lock after everybody could have had their turn.
func (v evidence) waitsForever() *cause {
	if v.Plan.Fault != NoFault && v.Plan.Fault != Reorder || v.profile.Endless || len(v.Plan.Starts) < 2 {
		return nil
	}
	for i, e := range slices.Backward(v.Events) {
		if e.Request == 0 || !v.Exits[e.Worker-1].Stopped || max(e.At, e.Answered) != v.last(e.Worker) {
			continue
		}
		if e.Answered == 0 && v.Blocked && e.Kind != "redis" || slices.Contains(v.refused, i) && e.At > v.Plan.Stop-v.profile.ttl() {
			return &cause{"waits-forever", i, fmt.Sprintf("w%d is still waiting after %s; alone it ends after %s.", e.Worker, seconds(v.Plan.Stop), seconds(v.profile.Duration))}
		}
	}
	return nil
}

func (v evidence) failover() *cause {
	if v.Plan.Fault != Failover || v.Struck < 0 {
		return nil
	}
	return &cause{"failover", v.Struck, "Redis lost writes that it had acknowledged."}
}

func (v evidence) clockAhead() *cause {
	f := v.Plan.Earlier
	if f.Fault != ClockAhead {
		return nil
	}
	c := &cause{"clock-ahead", -1, fmt.Sprintf("w%d's clock was %s ahead.", f.Worker, seconds(f.For))}
	if i := slices.IndexFunc(v.holds, func(h *hold) bool { return h.how == takenOver && v.Events[h.end].Worker == f.Worker }); i >= 0 {
		c.culprit = v.holds[i].end
	}
	return c
}

func (v evidence) alive(h *hold) bool { return v.Exits[h.worker-1].At > h.to }

// workedAfterDelay reports whether a worker went on working after a fault had cost it its lease.
// That alone can break the invariant, however it then releases the lock.
func (v evidence) workedAfterDelay(worker int) bool {
	return (v.Plan.Fault.delays() || v.Plan.Earlier.Fault.delays() || v.Plan.Fault.stopsServer()) && slices.ContainsFunc(v.holds, func(h *hold) bool {
		return h.worker == worker && h.how == expired && v.afterLoss(v.Trace, h, func(i int) bool { return v.isWork(v.Trace, i) }) >= 0
	})
}

func (v evidence) foreignRelease() *cause {
	for _, h := range v.holds {
		if h.how == deleted && v.alive(h) && !v.lockOf(h).HandedOver && !v.workedAfterDelay(v.Events[h.end].Worker) {
			return v.deletion(h)
		}
	}
	return nil
}

func (v evidence) deletion(h *hold) *cause {
	return &cause{"foreign-release", h.end, fmt.Sprintf("w%d deleted %s while w%d held it.", v.Events[h.end].Worker, v.shown(h.key), h.worker)}
}

// lossIgnored applies if a thread asks about its lock after the loss, and then makes a write that
// needs the lock. What a background renewer learns need not reach the thread that writes. In a run
// without source lines this is a suspicion, which the confirming run decides.
func (v evidence) lossIgnored() *cause {
	located := slices.ContainsFunc(v.Events, func(e Event) bool { return e.Thread != "" })
	for _, h := range v.holds {
		write := -1
		v.afterLoss(v.Trace, h, func(i int) bool {
			question := &v.Events[i]
			asks := v.requests[i] == h.key && !sameSite(v.Trace, i, h.acquire)
			if h.how != expired || !asks || question.Answered == 0 || located && question.Line == "" || !v.provesLoss(h, i) {
				return false
			}
			write = v.afterLoss(v.Trace, h, func(k int) bool {
				e := &v.Events[k]
				return e.At >= question.Answered && e.Write && v.needsLock(k) && e.Thread == question.Thread &&
					!slices.ContainsFunc(v.heldAt(v.Trace, k), func(o *hold) bool { return o.acquire > i })
			})
			return write >= 0
		})
		if write >= 0 {
			return &cause{"loss-ignored", write, fmt.Sprintf("w%d asked about %s after it had expired, and then wrote all the same.", h.worker, v.shown(h.key))}
		}
	}
	return nil
}

// writeAfterRelease applies if a worker commits, or writes a key that it read under the lock,
// after another worker has got that lock.
func (v evidence) writeAfterRelease() *cause {
	for _, h := range v.holds {
		next := v.successor(h)
		if h.how != released || next < 0 {
			continue
		}
		write := v.afterLoss(v.Trace, h, func(i int) bool {
			return v.Events[i].At > v.holds[next].from && v.Events[i].Write && v.requests[i] == "" && v.completes(h, i)
		})
		if write >= 0 {
			return &cause{"write-after-release", write, fmt.Sprintf("w%d released %s%s before this write, and w%d acquired it in between.",
				h.worker, v.shown(h.key), v.place(h.end), v.holds[next].worker)}
		}
	}
	return nil
}

// completes reports whether a write finishes what was begun during a hold.
func (v evidence) completes(h *hold, write int) bool {
	if v.Events[write].Commits {
		for i := write - 1; i > h.acquire; i-- {
			if e := &v.Events[i]; e.Worker == h.worker && e.Kind == v.Events[write].Kind && (e.Commits || e.Write && e.At < h.to) {
				return !e.Commits
			}
		}
		return false
	}
	return slices.ContainsFunc(v.Accesses, func(w Access) bool {
		return w.Event == write && slices.ContainsFunc(v.Accesses, func(r Access) bool {
			return r.id() == w.id() && r.Event > h.acquire && r.Event <= h.end+1 && v.Events[r.Event].Worker == h.worker && readOnly.MatchString(r.Cmd)
		})
	})
}

// writeWithoutLock applies if a worker that was refused, or found no primary, makes a write that needs the lock.
func (v evidence) writeWithoutLock() *cause {
	for i, e := range v.Events {
		if !e.Write || !v.profile.Guarded[e.site()] || v.profile.Unguarded[e.site()] && (v.profile.Endless || v.resent() != nil) || v.hasAcquired(e.Worker, i) {
			continue
		}
		if refusal := cmp.Or(v.minorityBefore(i), v.refusalBefore(i)); refusal != "" {
			return &cause{"write-without-lock", i, fmt.Sprintf("w%d %s, never acquired it, and made a write that it otherwise makes under the lock.", e.Worker, refusal)}
		}
		if v.Plan.Fault.stopsServer() && v.Struck >= 0 && i > v.Struck {
			after := map[Fault]string{Election: "the primary had crashed", Outage: "a server had gone down"}[v.Plan.Fault]
			return &cause{"write-without-lock", i, fmt.Sprintf("w%d acquired no lock after %s, and made a write that it otherwise makes under the lock.", e.Worker, after)}
		}
	}
	return nil
}

// refusalBefore describes how a worker had failed to get a lock before one of its events, or returns "".
func (v evidence) refusalBefore(event int) (text string) {
	e := &v.Events[event]
	for _, i := range v.refused {
		request := &v.Events[i]
		if i >= event || request.Worker != e.Worker {
			continue
		}
		// The requests at one replica may have one owner ID, and the lock then admits them all.
		if v.Plan.Shared && slices.ContainsFunc(v.holds, func(h *hold) bool { return v.Events[h.acquire].Text == request.Text }) {
			return ""
		}
		if request.Answered != 0 && request.Answered <= e.At { // it is negative during a service's startup
			return "found " + v.shown(v.requests[i]) + " taken" + v.place(i)
		}
		text = "had no reply to its request for " + v.shown(v.requests[i])
	}
	return text
}

// unexplained names no cause, and states what is known about the locks.
func (v evidence) unexplained() *cause {
	c := &cause{"race", v.Repeated, "No two workers held a lock at the same time."}
	if slices.ContainsFunc(v.Plan.injections(), func(f Injection) bool { return !f.Fault.delays() }) {
		c.kind, c.culprit = "interrupted", v.Struck
	}
	if v.Plan.Shared {
		c.facts = ""
	}
	if len(v.holds)+len(v.minority) == 0 && len(v.databaseHolds()) == 0 {
		c.facts = "No lock in Redis was recognized."
	}
	for _, a := range v.holds {
		for _, b := range v.holds {
			split := a.key == b.key && !a.sameLock(b) // as when a program falls back to another server
			if a.worker != b.worker && a.from <= b.from && b.from < min(a.to, v.Exits[a.worker-1].At) && (c.kind == "race" || split) {
				c.kind = "race"
				c.facts = fmt.Sprintf("w%d held %s while w%d held %s.", a.worker, onServer(a.server, v.shown(a.key)), b.worker, onServer(b.server, v.shown(b.key)))
				return c
			}
		}
	}
	return c
}
