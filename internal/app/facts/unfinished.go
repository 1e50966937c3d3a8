package facts

import (
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Work that is done only once sets no goal for a probe. But a job often goes through states, and a fault may leave it
// in one that keeps every later worker away:
//
//	w1  HGET job status -> pending   HSET job status running   crashes   (HSET job status done)
//	w2                                                                    HGET job status -> running, exits

// Course is a sequence of states through which one worker takes a key, a field or a row.
type Course struct {
	// Writes have the [trace.Hashes.Shape] of each write.
	Writes []trace.Hash
	// Last describes the last write.
	Last string
	// HasEffect is true if work that must not be repeated comes between the first write and the last. A later worker
	// cannot know whether that work was done, so the program may stop on purpose.
	HasEffect bool `json:",omitempty"`
}

// status is a key, a field or a row, with its writes in a run.
type status struct {
	// kind is equal for the same field or table of all jobs, and object is the key's or the table's name.
	kind, object string
	writes       []int
	// commit is the request that has committed the last write.
	commit int
	// isPlain is true if all writes overwrite it, and leave it without a TTL.
	isPlain bool
}

func statusesOf(t *trace.Trace) (all []*status) {
	byName := map[string]*status{}
	add := func(kind, name, object string, event, commit int, isPlain bool) {
		s := byName[kind+name]
		if s == nil {
			s = &status{kind: kind, object: object, commit: -1, isPlain: true}
			byName[kind+name], all = s, append(all, s)
		}
		if commit != s.commit {
			s.writes = append(s.writes, event)
		}
		s.commit, s.isPlain = commit, s.isPlain && isPlain
	}
	for _, a := range t.Accesses {
		if !a.ByWorker() || a.Verb.Has(trace.Read) || (a.Exclusive && t.Events[a.Event].Got(trace.False)) {
			continue
		}
		overwrites := (a.Verb.Has(trace.Set) || a.Fields != nil) && !a.Verb.Has(trace.Increment|trace.Add)
		isPlain := overwrites && a.PTTL == trace.Persistent
		for _, field := range append(slices.Clip(a.Fields), 0) {
			if field != 0 || a.Fields == nil {
				add(fmt.Sprint(a.Server, a.Key.Pattern, field), a.Key.Name, a.Key.Name, a.Event, a.Event, isPlain)
			}
		}
	}
	for _, c := range rowChanges(t) {
		if !c.isVague {
			add(c.item.Key.Pattern, c.item.Key.Name, c.object, c.event, c.commit, true)
		}
	}
	return all
}

func (s *status) shapes(t *trace.Trace) (shapes []trace.Hash) {
	for _, write := range s.writes {
		shapes = append(shapes, t.Events[write].Shape)
	}
	return shapes
}

// learnCourses adds the courses of a run in which one worker does its work and ends. A program that never ends has
// none, because its setup runs again before each probe, and may replace any row unseen.
func (p *Profile) learnCourses(t *trace.Trace) {
	const maxStates = 8 // more writes keep a count or a position
	if t.Workers != 1 || !p.Workload.Ends() || t.Exit(1).Status != 0 {
		return
	}
	for _, s := range statusesOf(t) {
		first, last := s.writes[0], s.writes[len(s.writes)-1]
		course := Course{Writes: s.shapes(t), Last: t.Events[last].Shown, HasEffect: hasEffect(t, first, last)}
		isCourse := len(s.writes) == 1 || (s.isPlain && len(s.writes) <= maxStates)
		if isCourse && !p.isComplete(s.kind, course.Writes) && !t.Events[first].IsStartup() {
			p.Courses[s.kind] = append(p.Courses[s.kind], course)
		}
	}
}

// isComplete reports whether some writes are a whole course.
func (p *Profile) isComplete(kind string, writes []trace.Hash) bool {
	return slices.ContainsFunc(p.Courses[kind], func(c Course) bool { return slices.Equal(c.Writes, writes) })
}

// hasEffect reports whether a worker calls a server, or does work that the invariant reads, between two writes and
// outside the transaction of the second.
func hasEffect(t *trace.Trace, first, last int) bool {
	return t.Since(first + 1).UpTo(last).AnyIndex(func(i int) bool {
		e := &t.Events[i]
		isWithLast := e.InTransaction && e.Connection == t.Events[last].Connection && commitOf(t, i) >= last
		isChecked := e.Checked && (e.Kind == trace.Output || (e.Write && !e.Does(trace.Commit)))
		return (isChecked && !isWithLast) || (e.Kind.IsCall() && e.Write)
	})
}

// Unfinished is a job that a run has left partway through its [Course].
type Unfinished struct {
	Course
	// Write is the last write that was made.
	Write  int
	object string
}

// Unfinished returns the first job that the run has left partway through a course, or nil. It returns nil if a probe
// has begun a job of that kind, because the program may then have given up the old job for a new one.
func (f *Facts) Unfinished() *Unfinished {
	if len(f.Profile.Courses) == 0 || len(f.Faults) == 0 {
		return nil
	}
	statuses := statusesOf(f.Trace)
	for _, s := range statuses {
		shapes, last := s.shapes(f.Trace), s.writes[len(s.writes)-1]
		courses := f.Profile.Courses[s.kind]
		begun := slices.IndexFunc(courses, func(c Course) bool {
			return len(shapes) < len(c.Writes) && slices.Equal(c.Writes[:len(shapes)], shapes)
		})
		wasHit := f.Events[last].Worker == f.LastFault().Worker
		if begun < 0 || f.Profile.isComplete(s.kind, shapes) || !s.isPlain || !wasHit {
			continue
		}
		isReplaced := slices.ContainsFunc(statuses, func(other *status) bool {
			return other.kind == s.kind && f.Events[other.writes[0]].Worker > f.Workers
		})
		if !isReplaced {
			return &Unfinished{courses[begun], last, s.object}
		}
	}
	return nil
}

// KeepsAway reports whether a worker has looked at an unfinished job since its last write, and has then neither taken a
// lock nor written what the invariant reads. Its other writes must be those of the probes in a run without faults.
func (f *Facts) KeepsAway(u *Unfinished, worker int) (staysAway bool) {
	for i, e := range f.Since(u.Write + 1) {
		if e.Worker != worker {
			continue
		}
		action, _ := f.ActionAt(i)
		goesOn := action == Acquires || (e.Checked && e.Write && !e.NoEffect && f.WritesData(i))
		staysAway = slices.Contains(e.Objects, u.object) || (staysAway && !goesOn)
		if f.goal != nil && e.Works() && !f.goal.known[stepOf(e)] {
			return false
		}
	}
	return staysAway
}

// HasUnjudgedStates reports whether a worker takes a job through states such as "running", although no finding would
// report a job that a fault leaves in one of them; see [Course].
func (f *Facts) HasUnjudgedStates() bool {
	isState := func(event int) bool {
		hasLease := f.TouchesLock(event) && f.Profile.Locks[f.LockAt(event).Pattern].TTL > 0
		return !hasLease && !f.Events[event].IsStartup() && !f.IsBrokersOwn(event)
	}
	for _, s := range statusesOf(f.Trace) {
		first, last := s.writes[0], s.writes[len(s.writes)-1]
		changesState := s.isPlain && len(slices.Compact(s.shapes(f.Trace))) > 1 && isState(first)
		if changesState && (f.Profile.Workload.Loops() || hasEffect(f.Trace, first, last)) {
			return true
		}
	}
	// A server of the user's does not report its rows, so two commits of different updates stand for the states.
	updates := map[string]Use{}
	for _, u := range f.Uses() {
		if f.ReportsRows || u.Table == "" || u.Commit < 0 || f.Events[u.Event].Does(trace.Add) || !isState(u.Event) {
			continue
		}
		if earlier, ok := updates[u.Table]; ok && earlier.Commit != u.Commit && !f.SameShape(earlier.Event, u.Event) {
			return true
		}
		updates[u.Table] = u
	}
	return false
}
