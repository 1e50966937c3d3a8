package app

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// duplicate returns two events in which different workers do the same work: they print what must be
// printed once, or else add the same thing to some data. Both are -1 if there are none.
func (v evidence) duplicate() (first, second int) {
	if v.Repeated >= 0 {
		first = slices.IndexFunc(v.Events, func(e Event) bool { return e.Kind == Output && strings.Contains(e.Text, v.Match) })
		if first < 0 || v.Events[first].Worker == v.Events[v.Repeated].Worker {
			return -1, -1
		}
		return first, v.Repeated
	}
	seen := map[string]int{}
	for i, e := range v.Events {
		// What several workers do in a run that passes is no duplicate.
		if !e.Write || v.requests[i] != "" || !additive.MatchString(e.Text) || v.isBrokers(i) || v.profile.Repeatable[e.site()] {
			continue
		}
		id := fmt.Sprint(e.Text, e.Parameters)
		if first, ok := seen[id]; ok && v.Events[first].Worker != e.Worker {
			return first, i
		}
		seen[id] = i
	}
	return -1, -1
}

var (
	// additive matches the requests that have twice the effect if they are made twice.
	additive = regexp.MustCompile(`(?i)(^|; )([LR]PUSH|[HZ]?(INCR|DECR)\w*|APPEND|XADD|INSERT|POST) `)
	// idempotent matches those whose repetition has no effect, and the same reply.
	idempotent = regexp.MustCompile(`^(SET \S+ \S+( [EP]X \d+)?|P?SETEX [^;]*|H?MSET [^;]*|P?EXPIRE [^;]*|PUT .*)$`)
)

// rerun applies if two holders do the same job one after the other, and the second has no way to
// know: it reads nothing that the first has written.
func (v evidence) rerun() *cause {
	first, second := v.duplicate()
	if first < 0 || v.profile.Needed > 1 {
		return nil
	}
	for _, a := range v.heldAt(v.Trace, first) {
		for _, b := range v.heldAt(v.Trace, second) {
			if a.sameLock(b) && a.how == released && a.to <= b.from && !v.mayHaveChecked(a.worker, second) {
				return &cause{"race", second, fmt.Sprintf("w%d did the work and released %s. w%d then acquired it and did the same, without reading anything that w%d had written.",
					a.worker, v.shown(a.key), b.worker, a.worker)}
			}
		}
	}
	return nil
}

// rerunAfterExpiry applies if a marker is all that keeps a job from running twice, and has expired in between.
func (v evidence) rerunAfterExpiry() *cause {
	first, second := v.duplicate()
	if first < 0 || len(v.profile.Locks) > 1 {
		return nil
	}
	a, b := v.heldAt(v.Trace, first), v.heldAt(v.Trace, second)
	if len(a) != 1 || len(b) != 1 || !a[0].sameLock(b[0]) || a[0].how != expired || v.lockOf(a[0]).Released || v.mayHaveChecked(a[0].worker, second) {
		return nil
	}
	return &cause{"race", second, fmt.Sprintf("w%d did the work, and %s expired at %.3fs. w%d then set it and did the same.", a[0].worker, v.shown(a[0].key), a[0].to.Seconds(), b[0].worker)}
}

// workWithoutLock is writeWithoutLock for work that shows only as a duplicate.
func (v evidence) workWithoutLock() *cause {
	first, second := v.duplicate()
	for _, i := range []int{first, second} {
		if i < 0 || !v.needsLock(i) {
			continue
		}
		worker := v.Events[i].Worker
		if refusal := v.refusalBefore(i); !v.hasAcquired(worker, i) && refusal != "" {
			return &cause{"race", i, fmt.Sprintf("w%d %s, never acquired it, and did work that it otherwise does under the lock.", worker, refusal)}
		}
		if key := v.unansweredAcquire(i); key != "" {
			return &cause{"race", i, fmt.Sprintf("w%d had no reply to its request for %s, did not ask again, and did work that it otherwise does under the lock.", worker, v.shown(key))}
		}
	}
	return nil
}

// unansweredAcquire returns the key of a lock if the worker's last request about it before an event
// is an acquire whose reply was lost, and that lease has ended.
func (v evidence) unansweredAcquire(event int) string {
	for i := event - 1; i >= 0; i-- {
		if v.Events[i].Worker != v.Events[event].Worker || v.requests[i] == "" {
			continue
		}
		if v.Events[i].Answered == 0 && slices.ContainsFunc(v.holds, func(h *hold) bool { return h.acquire == i && h.to < v.Events[event].At }) {
			return v.requests[i]
		}
		break
	}
	return ""
}

// sharedHold applies if two threads of a worker make the same read during one hold, and then the
// same write, and the work is done twice.
func (v evidence) sharedHold() *cause {
	if first, _ := v.duplicate(); first >= 0 || v.Repeated < 0 {
		return nil
	}
	areTwins := func(x, y dataUse) bool {
		a, b := &v.Events[x.event], &v.Events[y.event]
		return a.Worker == v.Events[v.Repeated].Worker && a.Worker == b.Worker && a.Thread != b.Thread && a.Text == b.Text && a.Parameters == b.Parameters
	}
	for _, uses := range v.dataUses() {
		for ; len(uses) >= 4; uses = uses[1:] {
			if !uses[0].reads || !uses[2].writes || !areTwins(uses[0], uses[1]) || !areTwins(uses[2], uses[3]) {
				continue
			}
			if held := v.heldAt(v.Trace, uses[1].event); len(held) == 1 && v.isDuring(held[0], uses[0].event) {
				return &cause{"race", uses[3].event, fmt.Sprintf("Two threads of w%d read the data%s during one hold of %s, before either wrote it.",
					held[0].worker, v.place(uses[1].event), v.shown(held[0].key))}
			}
		}
	}
	return nil
}

// workAfterRelease applies if a fault makes a worker release its lock before the end of its work.
func (v evidence) workAfterRelease() *cause {
	for _, h := range v.holds {
		if h.how != released || h.end <= v.Struck {
			continue
		}
		for _, o := range v.holds {
			if !o.sameLock(h) || o.worker == h.worker || o.from < h.to {
				continue
			}
			if work := v.afterLoss(v.Trace, h, func(i int) bool { return i > o.acquire && v.needsLock(i) }); work >= 0 {
				return &cause{"interrupted", work, fmt.Sprintf("w%d released %s%s before this work, and w%d acquired it in between.", h.worker, v.shown(h.key), v.place(h.end), o.worker)}
			}
		}
	}
	return nil
}

// mayHaveChecked reports whether, before an event, its worker has used data that another one writes at any time.
func (v evidence) mayHaveChecked(other, event int) bool {
	worker := v.Events[event].Worker
	return slices.ContainsFunc(v.dataUses(), func(uses []dataUse) bool {
		return slices.ContainsFunc(uses, func(u dataUse) bool { return v.Events[u.event].Worker == other && !u.reads }) &&
			slices.ContainsFunc(uses, func(u dataUse) bool { return v.Events[u.event].Worker == worker && u.event < event && !u.writes })
	})
}

// resent applies if the write whose reply was lost is executed a second time for the same worker.
func (v evidence) resent() *cause {
	if v.Plan.Fault != LoseReply || v.Struck < 0 || v.requests[v.Struck] != "" {
		return nil
	}
	lost := &v.Events[v.Struck]
	if !lost.Write || lost.InTransaction || idempotent.MatchString(lost.Text) { // a transaction ends with its connection
		return nil
	}
	for i := v.Struck + 1; i < len(v.Events); i++ {
		e := &v.Events[i]
		if e.Worker != lost.Worker || !e.Write || v.isBrokers(i) && !v.isBrokers(v.Struck) {
			continue
		}
		if e.textAsEval() == lost.textAsEval() && e.Parameters == lost.Parameters {
			return &cause{"interrupted", i, fmt.Sprintf("w%d sent this write twice, and it was executed both times.", e.Worker)}
		}
		if v.requests[i] == "" && e.Kind == lost.Kind && (lost.Kind == wire.Redis || !lost.Commits) { // it has gone on to other work
			break
		}
	}
	return nil
}

// workInterrupted applies if a worker had begun its work when the fault struck.
func (v evidence) workInterrupted() *cause {
	for i := 0; i <= v.Struck; i++ {
		e := &v.Events[i]
		isHit := v.Plan.hits(e.Worker, func(f Fault) bool { return !f.delays() })
		if isHit && e.At >= 0 && (e.Kind != Output && v.isWork(v.Trace, i) || v.needsLock(i)) {
			return &cause{"interrupted", v.Struck, fmt.Sprintf("w%d had begun its work before the fault.", e.Worker)}
		}
	}
	return nil
}
