package serial

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// write is a request that has changed an object which is no lock.
type write struct {
	// commit is the request that has made it last.
	event, commit int
	// at is when the request was sent, or the commit of its transaction.
	at time.Duration
	// executed is when the server has made the change. It is 0 for a file.
	executed time.Duration
	// target is the key, the file or the table as requests name it. object is its shape, and name has no secrets.
	target, object, name string
	// parts identify the changed fields of a hash or rows of a table, if they are known.
	parts []trace.Hash
	site  trace.Hash
	// adds is true if the request adds to what the object has, and so cannot undo another write.
	adds bool
	// isUnread is true if no item shows what the request has done.
	isUnread bool
}

// writesOf returns the lasting writes of data that the run's work has made.
func (m masks) writesOf(f *facts.Facts) (all []write) {
	for _, u := range f.Uses() {
		e := &f.Events[u.Event]
		if !u.IsData() || u.Commit < 0 || e.IsStartup() || e.Worker > f.Workers {
			continue
		}
		w := write{event: u.Event, commit: u.Commit, at: f.Events[u.Commit].At, site: siteOf(e)}
		switch {
		case u.Access != nil:
			w.executed, w.target, w.name, w.parts = u.At, u.Key.Name, u.Key.Shown, u.Fields
			w.adds = u.Verb.Has(trace.Add | trace.Take | trace.Claim)
		case u.File != "":
			_, w.name, _ = strings.Cut(e.Shown, " ")
			w.target = u.File
			if e.Does(trace.Embedded) {
				w.name = strings.TrimPrefix(w.name, "to ")
			}
		default:
			all = append(all, w.inSchemas(f, u)...)
			continue
		}
		all = append(all, w)
	}
	for i := range all {
		w := &all[i]
		w.object = m.objectOf(cmp.Or(w.object, w.target))
		w.isUnread = w.isUnread || slices.Contains(f.Unread, w.target)
	}
	return all
}

// siteOf returns one site for all scripts, because a script's own site shows whether it was sent by its digest.
func siteOf(e *trace.Event) trace.Hash {
	if e.Does(trace.Script) {
		return trace.HashOf("script")
	}
	return e.Site
}

// inSchemas returns a statement's write of each table with the name of a use. Several schemas may have such a table.
func (w write) inSchemas(f *facts.Facts, u facts.Use) (all []write) {
	e := &f.Events[u.Event]
	isReported := f.ReportsRows && e.AllRows
	w.executed, w.target, w.adds = e.End(), u.Table, adjustsColumn(e.Shown)
	w.isUnread = !isReported && !isUnreportedInsert(f, u.Event)
	rows := f.RowsOf(u)
	if len(rows) == 0 {
		rows = []trace.Row{{RowID: trace.RowID{Table: u.Table}, Change: trace.Inserted}}
	}
	for _, row := range rows {
		w.name, w.object = nameOf(row), nameOf(row)
		i := slices.IndexFunc(all, func(known write) bool { return known.name == w.name })
		if i < 0 {
			i = len(all)
			all = append(all, w)
		}
		all[i].parts = append(all[i].parts, row.Key)
		all[i].adds = all[i].adds || row.Change == trace.Inserted
	}
	return all
}

// adjustment matches an assignment such as "n = t.n + 1". Its groups are the two columns.
var adjustment = regexp.MustCompile(`(\w+)"? ?= ?\(?(?i:coalesce\()?(?:"?\w+"?\.)?"?(\w+)"?(?:,[^)]*\))? ?[-+|]`)

// adjustsColumn reports whether a statement computes a column from its present value.
func adjustsColumn(statement string) bool {
	return slices.ContainsFunc(adjustment.FindAllStringSubmatch(statement, -1), func(match []string) bool {
		return match[1] == match[2]
	})
}

// isUnreportedInsert reports whether a request adds rows on a server that does not report them.
func isUnreportedInsert(f *facts.Facts, event int) bool {
	return !f.ReportsRows && f.Events[event].Does(trace.Add)
}

// sitesOf returns the sites of the writes to an object, sorted.
func (r result) sitesOf(object string) (sites []trace.Hash) {
	for _, w := range r.writesTo[object] {
		sites = append(sites, w.site)
	}
	slices.Sort(sites)
	return sites
}

// kind is equal for the writes that the same code makes to one object.
func (w write) kind() string { return fmt.Sprint(w.object, " ", w.site) }
