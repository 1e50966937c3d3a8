package facts

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Use is a request's use of some data.
type Use struct {
	Event int
	// Reads and Writes are both false if the effect is not known, as for a script.
	Reads, Writes bool
}

// Data lists, in order, the uses of one table, one file, or one Redis key that is not a lock.
type Data []Use

// dataID identifies a piece of data. All HTTP servers count as one.
type dataID struct {
	kind     trace.Kind
	location trace.Location
	name     string
}

// Data returns all data in the order of its first use: the keys first, and then the rest.
func (f *Facts) Data() []Data {
	if f.data != nil {
		return f.data
	}
	index := map[dataID]int{}
	add := func(id dataID, use Use) {
		if _, ok := index[id]; !ok {
			index[id] = len(f.data)
			f.data = append(f.data, nil)
		}
		f.data[index[id]] = append(f.data[index[id]], use)
	}
	for _, a := range f.Accesses {
		if a.ByWorker() && !f.TouchesLock(a.Event) && !f.IsBrokerTraffic(a.Event) {
			use := Use{a.Event, a.Verb.Has(trace.Read), !a.Verb.Has(trace.Read | trace.Script)}
			add(dataID{kind: trace.Redis, location: a.Location}, use)
		}
	}
	for i := range f.Events {
		e := &f.Events[i]
		switch {
		case f.TouchesLock(i):
		case e.Kind == trace.HTTP:
			add(dataID{kind: e.Kind}, Use{Event: i, Reads: !e.Write})
		case e.Kind == trace.File && e.Does(trace.Read|trace.Overwrite) && !f.beginsWrite(i):
			add(dataID{kind: e.Kind, name: e.Objects[0]}, Use{i, e.Does(trace.Read), e.Does(trace.Overwrite)})
		default:
			for k, table := range e.Tables() {
				isTarget := k == 0 && e.Write && e.Got(trace.Changed)
				add(dataID{kind: e.Kind, name: table}, Use{i, !e.MayWrite, isTarget})
			}
		}
	}
	return f.data
}

// beginsWrite reports whether an event is only the file read that SQLite makes at the start of a write.
func (f *Facts) beginsWrite(event int) bool {
	read := &f.Events[event]
	if read.Verb != trace.Read|trace.Embedded || read.Line == "" {
		return false
	}
	for i := event + 1; i < len(f.Events); i++ {
		if next := &f.Events[i]; next.Worker == read.Worker && next.IsRequest() {
			return next.Verb == trace.Overwrite|trace.Embedded && next.Line == read.Line
		}
	}
	return false
}

// Interleaving is a worker's read and write of some data, with another worker's write in between.
type Interleaving struct{ Read, Between, Write Use }

// Interleavings returns the interleavings of all data.
func (f *Facts) Interleavings() (all []Interleaving) {
	mayWrite := func(u Use) bool { return !u.Reads }
	for _, uses := range f.Data() {
		previous := map[int]int{} // by worker, the index of its previous use
		for i, use := range uses {
			worker := f.Events[use.Event].Worker
			read, ok := previous[worker]
			previous[worker] = i
			if !ok || !uses[read].Reads || use.Reads {
				continue
			}
			if between := slices.IndexFunc(uses[read:i], mayWrite); between >= 0 {
				all = append(all, Interleaving{uses[read], uses[read+between], use})
			}
		}
	}
	return all
}

// Conflict returns the uses of the same data by two workers that best explain a race, or nil. It prefers an
// [Interleaving] to two consecutive uses, and among those pairs it prefers one in which a worker held no
// lock.
func (f *Facts) Conflict() []Use {
	isLocked := func(u Use) bool { return f.IsLocked(u.Event) }
	var unlocked, orderedPair []Use
	for _, x := range f.Interleavings() {
		uses := []Use{x.Read, x.Between, x.Write}
		if slices.ContainsFunc(uses, isLocked) {
			return uses
		}
		if unlocked == nil {
			unlocked = uses
		}
	}
	if unlocked != nil {
		return unlocked
	}
	for _, uses := range f.Data() {
		for i := 1; i < len(uses); i++ {
			a, b := uses[i-1], uses[i]
			switch {
			case f.Events[a.Event].Worker == f.Events[b.Event].Worker, !a.Writes && !b.Writes:
			case !isLocked(a) || !isLocked(b):
				return []Use{a, b}
			case orderedPair == nil:
				orderedPair = []Use{a, b}
			}
		}
	}
	return orderedPair
}

// Duplicate returns two events in which different workers do the same work: they print what must
// be printed once, or else add the same thing to some data. Both are -1 if there are none.
func (f *Facts) Duplicate() (first, second int) {
	if f.PrintedTwice() {
		first = f.Find(func(e *trace.Event) bool { return e.Got(trace.Duplicate) })
		if first < 0 || f.Events[first].Worker == f.Events[f.Repeated].Worker {
			return -1, -1
		}
		return first, f.Repeated
	}
	type request struct{ content, parameters trace.Hash }
	seen := map[request]int{}
	for i := range f.Events {
		e := &f.Events[i]
		adds := e.Write && e.Does(trace.Add) && !f.TouchesLock(i) && !f.IsBrokerTraffic(i)
		if !adds || f.Profile.Repeatable[e.Site] {
			continue
		}
		id := request{e.Content, e.Parameters}
		if first, ok := seen[id]; ok && f.Events[first].Worker != e.Worker {
			return first, i
		}
		seen[id] = i
	}
	return -1, -1
}
