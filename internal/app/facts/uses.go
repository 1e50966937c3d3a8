package facts

import (
	"cmp"
	"slices"
	"sort"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Use is what one request does to one key, table or file, or is a call. [Facts.RowsOf] has the rows of a table.
type Use struct {
	Event int
	// Access has the key and its fields. It is nil for any other object, and before is the key's previous access.
	*trace.Access
	before *trace.Access
	// wasEmpty is true if the key had no count before: it was missing or 0, or a worker had overwritten it.
	wasEmpty bool
	// rewrites is true for a write of a file that a worker has written before, and that nobody has removed since.
	rewrites bool
	// Table and File are empty for any other object.
	Table, File string
	// Reads and Writes are both false if the effect is not known, as for a script that leaves a key as it was.
	Reads, Writes bool
	// Futile is true for a write that has changed no value, as UPDATE 0 and EXPIRE, or that was rolled back.
	Futile bool
	// Commit is the request that makes a write last. It is -1 without one, or if the server has declined the write.
	Commit int
	Class  Class
}

// MayWrite reports whether a use is not known to leave the data as it was.
func (u Use) MayWrite() bool { return !u.Reads && !u.Futile }

// Overwrites reports whether a use is a write that may replace something, which a conditional write cannot.
func (u Use) Overwrites() bool { return u.Writes && (u.Access == nil || !u.IsConditional()) }

// FollowsExpiry reports whether a use is the first of its key since that has expired.
func (u Use) FollowsExpiry() bool { return u.before.Verb.Has(trace.Expired) }

// changesKey reports whether a key is seen to differ after a use.
func (u Use) changesKey() bool {
	return u.Changed || u.creates() || u.removes() || !slices.Equal(u.before.Tokens, u.Tokens)
}

// creates reports whether a key exists only since a use.
func (u Use) creates() bool { return !u.before.Exists() && u.Exists() }

// removes reports whether a key has existed until a use.
func (u Use) removes() bool { return u.before.Exists() && !u.Exists() }

// Uses returns all uses with their classes: first those of keys, and then the others, each in their order.
func (f *Facts) Uses() []Use {
	if f.usesByEvent == nil {
		f.uses = usesOf(f.Trace)
		slices.SortStableFunc(f.uses, func(a, b Use) int { return cmp.Compare(a.rank(), b.rank()) })
		f.usesByEvent = make([][]Use, len(f.Events))
		for i := range f.uses {
			u := &f.uses[i]
			f.classify(u)
			f.usesByEvent[u.Event] = append(f.usesByEvent[u.Event], *u)
		}
	}
	return f.uses
}

// usesOf returns the uses of a run without their classes.
func usesOf(t *trace.Trace) []Use {
	return slices.Concat(usesOfKeys(t), usesOfTables(t), (&Facts{Trace: t}).usesOfFilesAndCalls())
}

func (u Use) rank() int { return count(u.Access == nil) * (u.Event + 1) }

// UsesOfKeys returns the uses that have an access.
func (f *Facts) UsesOfKeys() []Use {
	all := f.Uses()
	return all[:sort.Search(len(all), func(i int) bool { return all[i].Access == nil })]
}

// UsesOf returns the uses of one request.
func (f *Facts) UsesOf(event int) []Use {
	f.Uses()
	return f.usesByEvent[event]
}

// usesOfKeys returns a use for each access of a worker. A script shows only by its result: it writes a key once it has
// changed the key, and otherwise reads a key that stays missing.
func usesOfKeys(t *trace.Trace) (all []Use) {
	type call struct {
		shape trace.Hash
		key   trace.Location
	}
	missing := &trace.Access{PTTL: trace.Missing}
	latest, changes := map[trace.Location]*trace.Access{}, map[call]bool{}
	isReset := map[trace.Location]bool{}
	all = make([]Use, 0, len(t.Accesses))
	for i := range t.Accesses {
		a := &t.Accesses[i]
		u := Use{Event: a.Event, Access: a, before: cmp.Or(latest[a.Location], missing), Commit: a.Event}
		latest[a.Location] = a
		u.wasEmpty = !u.before.Exists() || isReset[a.Location]
		if !a.Verb.Has(trace.Read | trace.Expire) {
			isReset[a.Location] = a.Zero || (a.ByWorker() && a.Verb.Has(trace.Set))
		}
		if !a.ByWorker() {
			continue
		}
		e := &t.Events[a.Event]
		isRefused := e.Got(trace.False) && (a.Exclusive || e.Does(trace.Claim|trace.Take|trace.Delete|trace.Compare))
		u.Futile = isRefused || (a.Verb == trace.Expire && a.Exists()) // as when a framework touches a session
		u.Reads = a.Verb.Has(trace.Read)
		u.Writes = !u.Reads && !u.Futile
		if c := (call{e.Shape, a.Location}); a.Verb.Has(trace.Script) {
			changes[c] = changes[c] || u.changesKey()
			u.Reads, u.Writes = !changes[c] && !a.Exists(), changes[c]
		}
		isConditional := a.Exclusive || (a.Verb.Has(trace.Script|trace.Compare|trace.Take|trace.Claim) && !a.Changed)
		if a.Verb.Has(trace.Read|trace.Expire) || (isConditional && e.Got(trace.False)) {
			u.Commit = -1
		}
		all = append(all, u)
	}
	return all
}

// usesOfFilesAndCalls leaves out the file read that SQLite makes at the start of a write.
func (f *Facts) usesOfFilesAndCalls() (all []Use) {
	exists := map[string]bool{}
	for i, e := range f.All() {
		switch {
		case e.Kind.IsCall():
			all = append(all, Use{Event: i, Reads: !e.Write, Commit: -1})
		case e.Kind == trace.File && e.Does(trace.Read|trace.Overwrite) && !f.beginsWrite(i):
			for _, name := range f.FilesOf(i) {
				u := Use{Event: i, File: name, Reads: e.Does(trace.Read), Writes: e.Does(trace.Overwrite), Commit: -1}
				if u.Writes && !f.isRolledBack(i) {
					remains := !e.Does(trace.Directory)
					u.Commit, u.rewrites, exists[name] = i, exists[name] && remains, remains
				}
				all = append(all, u)
			}
		}
	}
	return all
}

// isRolledBack reports whether a write to an SQLite file gets no commit before its thread begins another transaction.
// That counts only if the run shows some commit of the file.
func (f *Facts) isRolledBack(event int) bool {
	write := &f.Events[event]
	commits := func(e *trace.Event) bool { return e.Does(trace.Commit) && slices.Equal(e.Objects, write.Objects) }
	if !write.Does(trace.Embedded) {
		return false
	}
	end := f.After(event).Find(func(e *trace.Event) bool {
		beginsAnother := e.Does(trace.Read) && e.Thread == write.Thread && slices.Equal(e.Objects, write.Objects)
		return commits(e) || beginsAnother
	})
	return (end < 0 || !commits(&f.Events[end])) && f.Any(commits)
}
