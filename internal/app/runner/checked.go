package runner

import (
	"regexp"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// readSet is the data that the check has read.
type readSet struct {
	keys   map[trace.Location]bool
	tables []string
	// These are true if the check has read data that its requests do not name: by listing keys, by a query
	// without a table, in data files, or by calling a server.
	anyKey, anyTable, files, calls bool
	// everything is true if the check has run out of the simulation's view, or may have read Go variables.
	everything bool
}

// listsKeys matches the commands that read keys without naming them.
var listsKeys = regexp.MustCompile(`^(KEYS|SCAN|DBSIZE|RANDOMKEY|SORT.*)$`)

// add adds a request of the check. The servers' accesses show which keys it has named.
func (s *readSet) add(kind trace.Kind, request wire.Request) {
	switch {
	case request.Text == "":
	case kind.IsCall():
		s.calls = true
	case kind == trace.Redis:
		lists := func(words []string) bool { return listsKeys.MatchString(words[0]) }
		s.anyKey = s.anyKey || slices.ContainsFunc(request.Commands, lists)
	default:
		s.tables = append(s.tables, request.Op.Objects...)
		callsFunction := len(request.Op.Objects) == 0 && request.Effect != wire.Reads
		s.anyTable = s.anyTable || callsFunction
	}
}

// covers reports whether a request may use data in the set, apart from the named keys. A called server may keep
// its data anywhere but in the simulated Redis, and a stored procedure may use any table.
func (s *readSet) covers(e *trace.Event) bool {
	readsSQL := s.anyTable || len(s.tables) > 0
	switch {
	case s.everything:
		return true
	case e.Kind == trace.Redis:
		return s.anyKey
	case e.Kind.IsCall():
		return s.calls
	case e.Kind == trace.File:
		return s.calls || s.files
	}
	callsProcedure := len(e.Tables()) == 0 && e.Works() && !e.Does(trace.Commit|trace.Lock|trace.Unlock)
	isRead := func(table string) bool { return slices.Contains(s.tables, table) }
	return s.calls || s.anyTable || (readsSQL && callsProcedure) || slices.ContainsFunc(e.Tables(), isRead)
}

// markChecked sets [trace.Event.Checked] for the events that concern what the invariant has read.
func (r *run) markChecked() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := range r.Events {
		if e := &r.Events[i]; e.IsRequest() {
			e.Checked = r.read.covers(e)
		}
	}
	// If no worker uses the tables or the files that the check reads, a server may write them on request.
	isIndirect := r.read.files || r.read.anyTable || len(r.read.tables) > 0
	isIndirect = isIndirect && !r.Any(func(e *trace.Event) bool { return e.Checked && e.Kind != trace.Redis })
	for i := range r.Events {
		if e := &r.Events[i]; isIndirect && e.Kind.IsCall() {
			e.Checked = true
		}
	}
	for _, a := range r.Accesses {
		if a.ByWorker() && r.read.keys[a.Location] {
			r.Events[a.Event].Checked = true
		}
	}
	for _, l := range r.printed {
		if l.event >= 0 && r.isJudged(l) {
			r.Events[l.event].Checked = true
		}
	}
}

// checkedWork reports whether the check has read what the workers printed, or a key that they wrote. The caller
// holds the mutex.
func (r *run) checkedWork() bool {
	wasRead := func(a trace.Access) bool { return a.ByWorker() && !a.Verb.Has(trace.Read) && r.read.keys[a.Location] }
	return r.readOutput || r.read.anyKey || slices.ContainsFunc(r.Accesses, wasRead)
}
