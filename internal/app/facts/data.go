package facts

import (
	"cmp"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Use is a request's use of some data.
type Use struct {
	Event int
	// Reads and Writes are both false if the effect is not known, as for a script that leaves a key as it was.
	Reads, Writes bool
	// Conditional is true for a write with NX, which cannot overwrite anything.
	Conditional bool
	// Futile is true for a write that has changed no value, as UPDATE 0 and EXPIRE, or that was rolled back.
	Futile bool
	// Table is empty unless the data is a table.
	Table string
}

// MayWrite reports whether a use is not known to leave the data as it was.
func (u Use) MayWrite() bool { return !u.Reads && !u.Futile }

// Data lists, in order, the uses of one table, one file, one field of a hash, or one other key that is no lock.
type Data []Use

func (d Data) isWritten() bool { return slices.ContainsFunc(d, Use.MayWrite) }

func (f *Facts) workerOf(u Use) int { return f.Events[u.Event].Worker }

// isShared reports whether several workers use some data.
func (f *Facts) isShared(uses Data) bool {
	return slices.ContainsFunc(uses, func(u Use) bool { return f.workerOf(u) != f.workerOf(uses[0]) })
}

// isCheckedData reports whether the invariant reads some data. One request may use further keys, so all must agree.
func (f *Facts) isCheckedData(uses Data) bool {
	return !slices.ContainsFunc(uses, func(u Use) bool { return !f.IsChecked(u.Event) })
}

// dataID identifies a piece of data. All HTTP servers count as one.
type dataID struct {
	kind     trace.Kind
	location trace.Location
	name     string
	field    trace.Hash
}

// Data returns all data, beginning with what the invariant reads. Otherwise the keys come first, and data is in
// the order of its first use.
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
	f.eachUseOfKeys(add)
	addTables := f.useOfTables(add)
	for i := range f.Events {
		e := &f.Events[i]
		switch {
		case f.TouchesLock(i):
		case e.Kind.IsCall():
			add(dataID{kind: e.Kind}, Use{Event: i, Reads: !e.Write})
		case e.Kind == trace.File && e.Does(trace.Read|trace.Overwrite) && !f.beginsWrite(i):
			use := Use{Event: i, Reads: e.Does(trace.Read), Writes: e.Does(trace.Overwrite)}
			for _, name := range f.FilesOf(i) {
				add(dataID{kind: e.Kind, name: name}, use)
			}
		case e.Kind.IsSQL():
			addTables(i)
		}
	}
	unchecked := slices.DeleteFunc(slices.Clone(f.data), f.isCheckedData)
	f.data = slices.DeleteFunc(f.data, func(uses Data) bool { return !f.isCheckedData(uses) })
	f.data = append(f.data, unchecked...)
	return f.data
}

// FilesOf returns the files that a request uses. A listing reads every file that the run renames or removes.
func (f *Facts) FilesOf(event int) []string {
	const maxFiles = 64 // bounds the cost of listings
	if e := &f.Events[event]; e.Verb != trace.Read|trace.Directory {
		return e.Objects
	}
	if f.moved == nil {
		f.moved = []string{}
		for i := 0; i < len(f.Events) && len(f.moved) < maxFiles; i++ {
			if e := &f.Events[i]; e.Does(trace.Directory) && e.Write && !slices.Contains(f.moved, e.Objects[0]) {
				f.moved = append(f.moved, e.Objects[0])
			}
		}
	}
	return f.moved
}

// eachUseOfKeys calls add for each use of a key or of a field. A hash that any worker reads as a whole is one piece
// of data. In any other hash, a command without fields uses each field that the run names.
func (f *Facts) eachUseOfKeys(add func(dataID, Use)) {
	const maxFields = 64 // bounds the cost of commands on a whole hash
	fields, isReadWhole := map[trace.Location][]trace.Hash{}, map[trace.Location]bool{}
	for _, a := range f.Accesses {
		if a.ByWorker() && a.Verb.Has(trace.Read) && a.Fields == nil {
			isReadWhole[a.Location] = true
		}
		for _, field := range a.Fields {
			if known := fields[a.Location]; len(known) < maxFields && !slices.Contains(known, field) {
				fields[a.Location] = append(known, field)
			}
		}
	}
	uses := f.usesOfAccesses()
	for i, a := range f.Accesses {
		if !a.ByWorker() || f.TouchesLock(a.Event) || f.IsBrokerTraffic(a.Event) {
			continue
		}
		used := a.Fields
		switch {
		case isReadWhole[a.Location], fields[a.Location] == nil:
			used = []trace.Hash{0}
		case used == nil:
			used = fields[a.Location]
		}
		for _, field := range used {
			add(dataID{kind: trace.Redis, location: a.Location, field: field}, uses[i])
		}
	}
}

// usesOfAccesses returns what each access does. A script shows only by its result: it writes a key once it has
// changed the key, and otherwise reads a key that stays missing.
func (f *Facts) usesOfAccesses() []Use {
	type call struct {
		shape trace.Hash
		key   trace.Location
	}
	uses := make([]Use, len(f.Accesses))
	latest, changes := map[trace.Location]*trace.Access{}, map[call]bool{}
	for i := range f.Accesses {
		a := &f.Accesses[i]
		previous := cmp.Or(latest[a.Location], &trace.Access{PTTL: trace.Missing})
		latest[a.Location] = a
		reads := a.Verb.Has(trace.Read)
		uses[i] = Use{Event: a.Event, Reads: reads, Writes: !reads, Conditional: a.IsConditional()}
		isRefused := a.ByWorker() && (f.ChangesNothing(a.Event) || (a.Exclusive && f.Events[a.Event].Got(trace.False)))
		keepsValue := a.Verb == trace.Expire && a.Exists() // as when a framework touches a session
		if isRefused || keepsValue {
			uses[i].Writes, uses[i].Futile = false, true
		}
		if !a.ByWorker() || !a.Verb.Has(trace.Script) {
			continue
		}
		c := call{f.Events[a.Event].Shape, a.Location}
		hasOtherContents := a.Changed || !slices.Equal(previous.Tokens, a.Tokens)
		changes[c] = changes[c] || previous.Exists() != a.Exists() || hasOtherContents
		uses[i].Reads, uses[i].Writes = !changes[c] && !a.Exists(), changes[c]
	}
	return uses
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

// Interleavings returns the interleavings of all data. Of the writes in between, it prefers one of the same row.
func (f *Facts) Interleavings() (all []Interleaving) {
	for _, uses := range f.Data() {
		previous := map[int]int{} // by worker, the index of its previous use
		for i, use := range uses {
			worker := f.workerOf(use)
			read, ok := previous[worker]
			previous[worker] = i
			if !ok || !uses[read].Reads || !use.MayWrite() {
				continue
			}
			between := slices.IndexFunc(uses[read:i], func(u Use) bool { return u.Writes && f.ChangeSameRow(u, use) })
			if between < 0 {
				between = slices.IndexFunc(uses[read:i], Use.MayWrite)
			}
			if between >= 0 {
				all = append(all, Interleaving{uses[read], uses[read+between], use})
			}
		}
	}
	return all
}

// Conflict returns the uses of the same data by two workers or threads that best explain a race, or nil. In order of
// importance, it prefers:
//
//   - data that the invariant reads;
//   - an [Interleaving] to two consecutive uses;
//   - an interleaving in which some use has a lock, or two consecutive uses of which one has none.
func (f *Facts) Conflict() (best []Use) {
	isLocked := func(u Use) bool { return f.IsLocked(u.Event) }
	var bestScore []int
	consider := func(uses []Use, showsLock bool) {
		score := []int{count(f.isCheckedData(uses)), len(uses), count(showsLock)}
		if slices.Compare(score, bestScore) > 0 {
			best, bestScore = uses, score
		}
	}
	for _, x := range slices.Concat(f.Interleavings(), f.ThreadInterleavings()) {
		uses := []Use{x.Read, x.Between, x.Write}
		consider(uses, slices.ContainsFunc(uses, isLocked))
	}
	unrelated := f.UnrelatedRequests()
	for _, uses := range f.Data() {
		uses = f.withoutReadBacks(slices.DeleteFunc(slices.Clone(uses), func(u Use) bool { return u.Futile }))
		for i := 1; i < len(uses); i++ {
			a, b := uses[i-1], uses[i]
			if f.workerOf(a) != f.workerOf(b) && (a.Writes || b.Writes) && !unrelated[a.Event] {
				consider([]Use{a, b}, !isLocked(a) || !isLocked(b))
			}
		}
	}
	return best
}

// withoutReadBacks removes the reads that directly follow a write of the same worker, as when an ORM refreshes a row.
func (f *Facts) withoutReadBacks(uses Data) (rest Data) {
	var last Use
	for _, use := range uses {
		isReadBack := use.Reads && last.Writes && f.workerOf(use) == f.workerOf(last)
		if !isReadBack {
			rest, last = append(rest, use), use
		}
	}
	return rest
}

func count(holds bool) int {
	if holds {
		return 1
	}
	return 0
}

// Duplicate returns two events in which different workers do the same work: they print what must
// be printed once, or else add the same thing to some data. Both are -1 if there are none.
func (f *Facts) Duplicate() (first, second int) {
	return f.duplicate(func(e *trace.Event) trace.Hash { return e.Site })
}

// DuplicateJob is like [Facts.Duplicate], but also finds work that several workers do with different values in a run
// that passes. The replicas of a scheduled job take turns in that way.
func (f *Facts) DuplicateJob() (first, second int) { return f.duplicate(requestHash) }

// requestHash identifies a request with its values.
func requestHash(e *trace.Event) trace.Hash { return 31*e.Content + e.Parameters }

// duplicate skips the writes whose kind is [Profile.Repeatable].
func (f *Facts) duplicate(kindOf func(*trace.Event) trace.Hash) (first, second int) {
	if f.PrintedTwice() {
		first = f.Find(func(e *trace.Event) bool { return e.Got(trace.Duplicate) })
		if first < 0 || f.Events[first].Worker == f.Events[f.Repeated].Worker {
			return -1, -1
		}
		return first, f.Repeated
	}
	seen := map[trace.Hash]int{}
	for i := range f.Events {
		e := &f.Events[i]
		adds := e.Write && e.Does(trace.Add) && !e.NoEffect && !f.TouchesLock(i) && !f.IsBrokerTraffic(i)
		if !adds || f.Profile.Repeatable[kindOf(e)] || !f.IsChecked(i) {
			continue
		}
		id := requestHash(e)
		if first, ok := seen[id]; ok && f.Events[first].Worker != e.Worker {
			return first, i
		}
		seen[id] = i
	}
	return -1, -1
}
