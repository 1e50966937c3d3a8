package facts

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/lists"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Some locks show little more than their release. mkdir and stat are no requests, a permit is taken like a job, and a
// rival that gives up may leave a key just as a holder does. But a holder gives something back after its work, and
// only then does another worker begin:
//
//	w1  (takes X)   works   gives X back
//	w2        arrives, does not work
//	w3                                     works

// returnedObjects returns the keys and files that are given back in that way.
func (l *Learner) returnedObjects() (names []string) {
	all := l.turns()
	mostAtWork := 0
	for _, x := range all {
		mostAtWork = max(mostAtWork, len(x.work))
	}
	for _, x := range all {
		// A rival that finds no work left would not work in another run either.
		isLock := func(release Use) bool {
			return x.keepsRivalOut(release) && (len(x.work) < mostAtWork || x.beginsAfter(release))
		}
		if slices.ContainsFunc(x.uses, isLock) {
			names = append(names, x.uses[0].shownName())
		}
	}
	return names
}

// permitLists returns the lists whose elements go from one worker to the next. They cannot be tested as locks, even if
// the user names them, because a lock is held while its key exists.
func (l *Learner) permitLists() (names []string) {
	for _, x := range lists.Filter(l.turns(), turns.circulatesPermit) {
		names = append(names, x.uses[0].shownName())
	}
	return names
}

// turns returns the turns at each key and file in each run. It leaves out programs that pass work on to each other,
// because their consumers stay idle for lack of a job.
func (l *Learner) turns() (all []turns) {
	if l.profile.Workload.IsPipeline() {
		return nil
	}
	isKeyOrFile := func(u Use) bool { return u.Access != nil || u.File != "" }
	for _, t := range l.runs {
		checked := t.All().Indices(func(i int) bool { return t.Events[i].Checked })
		for _, uses := range lists.Groups(lists.Filter(usesOf(t), isKeyOrFile), Use.object) {
			all = append(all, l.turnsAt(t, uses, checked))
		}
	}
	return all
}

func (u Use) shownName() string {
	if u.Access == nil {
		return u.declaredName()
	}
	return u.Key.Shown
}

// turns is the use of one key or file in a run, with the work that it may guard.
type turns struct {
	*trace.Trace
	uses []Use
	// work has each worker's first event that the invariant reads, apart from those uses.
	work map[int]int
	// loops is true if the workers never end.
	loops bool
}

func (l *Learner) turnsAt(t *trace.Trace, uses []Use, checked []int) turns {
	x, isUse := turns{t, uses, map[int]int{}, l.profile.Workload.Loops()}, map[int]bool{}
	for _, u := range uses {
		isUse[u.Event] = true
	}
	for _, i := range checked {
		if worker := t.Events[i].Worker; !isUse[i] && !x.worksBefore(worker, i) {
			x.work[worker] = i
		}
		if len(x.work) == t.Workers {
			break
		}
	}
	return x
}

func (x turns) workerOf(u Use) int { return x.Events[u.Event].Worker }

// worksBefore reports whether a worker has begun its work before an event.
func (x turns) worksBefore(worker, event int) bool {
	first, works := x.work[worker]
	return works && first < event
}

// circulatesPermit reports whether a worker takes the same element as another, which has refilled the list after its
// work. A job that adds the next job adds another element.
func (x turns) circulatesPermit() bool {
	type loan struct {
		worker  int
		element trace.Hash
	}
	taken, returned := map[int]trace.Hash{}, []loan(nil)
	for _, u := range lists.Filter(x.uses, func(u Use) bool { return u.Writes }) {
		worker, reply := x.workerOf(u), x.Events[u.Event].Reply
		element, hasTaken := taken[worker]
		isFromRival := func(l loan) bool { return l.worker != worker && l.element == reply }
		switch {
		case u.isTaken() && slices.ContainsFunc(returned, isFromRival):
			return true
		case u.isTaken():
			taken[worker] = reply
		case hasTaken && x.worksBefore(worker, u.Event):
			returned = lists.AppendNew(returned, loan{worker, element})
		}
	}
	return false
}

// beginsAfter reports whether any worker begins its work after a use.
func (x turns) beginsAfter(u Use) bool {
	return lists.AnyValue(x.work, func(first int) bool { return first > u.Event })
}

// keepsRivalOut reports whether a use looks like a release, before which a rival arrives and does not get to its work.
func (x turns) keepsRivalOut(release Use) bool {
	holder := x.workerOf(release)
	if !x.worksBefore(holder, release.Event) || !x.givesBack(release) {
		return false
	}
	isKeptOut := func(rival int) bool {
		isHeldUp := !x.worksBefore(rival, release.Event) && x.timeToWork(rival) > x.timeToWork(holder)+trace.BriefPause
		return isHeldUp && x.arrival(rival) < x.Events[release.Event].At && x.mayBeRefused(rival, release)
	}
	return x.HasWorker(isKeptOut)
}

// givesBack reports whether a holder undoes a change of a key from before its work, or removes a file that others use
// too. These are left out:
//
//   - a file that is read, because it has data, or is a lock that [exclusion] recognizes;
//   - a key of workers that never end, because they may only wait for a job;
//   - a counter with a TTL, because the search tests that under steady demand.
func (x turns) givesBack(release Use) bool {
	isOwn := func(u Use) bool { return x.workerOf(u) == x.workerOf(release) }
	if release.Access == nil {
		reads, isRivals := func(u Use) bool { return u.Reads }, func(u Use) bool { return !isOwn(u) }
		removes := x.Events[release.Event].Does(trace.Delete)
		return removes && !slices.ContainsFunc(x.uses, reads) && slices.ContainsFunc(x.uses, isRivals)
	}
	takes := func(u Use) bool {
		isOtherStep := stepAt(x.Trace, u.Event) != stepAt(x.Trace, release.Event) // or else it claims the next job
		return u.changes() && isOwn(u) && !x.worksBefore(x.workerOf(u), u.Event) && isOtherStep
	}
	isExpiringCounter := release.PTTL > 0 && release.Verb.Has(trace.Increment|trace.Decrement)
	return !x.loops && release.changes() && !isExpiringCounter && slices.ContainsFunc(x.uses, takes)
}

// mayBeRefused reports whether an object may be the reason why a rival does not work. The call that finds a file taken
// is not seen. A request for a key is, and [awaitedKeys] covers a rival that then waits.
func (x turns) mayBeRefused(rival int, release Use) bool {
	asks := slices.ContainsFunc(x.uses, func(u Use) bool { return x.workerOf(u) == rival && u.Event < release.Event })
	if release.Access == nil {
		return !asks
	}
	return asks && x.timeToWork(rival) == trace.Forever
}

// timeToWork returns the time from a worker's arrival to its work, or [trace.Forever].
func (x turns) timeToWork(worker int) time.Duration {
	if first, works := x.work[worker]; works {
		return x.Events[first].At - x.arrival(worker)
	}
	return trace.Forever
}

// arrival returns when a worker starts, or gets its request.
func (x turns) arrival(worker int) time.Duration {
	arrives := func(e *trace.Event) bool { return e.Does(trace.Start) || e.Kind == trace.Received }
	if i := x.EventsOf(worker).Find(arrives); i >= 0 {
		return x.Events[i].At
	}
	return 0
}
