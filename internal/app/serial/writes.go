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
	event int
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

func (m masks) writesOf(f *facts.Facts) []write {
	all := writesOfKeys(f)
	for i := range f.Events {
		e := &f.Events[i]
		if e.Kind == trace.File && e.Write && len(e.Objects) > 0 {
			_, name, _ := strings.Cut(e.Shown, " ")
			if e.Does(trace.Embedded) {
				name = strings.TrimPrefix(name, "to ")
			}
			all = append(all, write{event: i, at: e.At, target: e.Objects[0], name: name})
		}
		for _, table := range changedTables(f, i) {
			all = append(all, writesOfTable(f, i, table)...)
		}
	}
	all = slices.DeleteFunc(all, func(w write) bool {
		e := &f.Events[w.event]
		return e.IsStartup() || e.Worker > f.Workers
	})
	for i := range all {
		w := &all[i]
		w.object = m.objectOf(cmp.Or(w.object, w.target))
		w.isUnread = w.isUnread || slices.Contains(f.Unread, w.target)
		if e := &f.Events[w.event]; e.Does(trace.Script) { // the site shows whether it was sent by its digest
			w.site = trace.HashOf("script")
		} else {
			w.site = e.Site
		}
	}
	return withoutLocking(f, all)
}

// withoutLocking removes the writes of the requests that touch a lock. Such a request may also carry a write of data,
// as when a client sends two commands at once. It counts for a key that other requests write too, because the key's
// contents would otherwise seem to come from fewer writes.
func withoutLocking(f *facts.Facts, all []write) []write {
	isData := map[string]bool{}
	for _, w := range all {
		if !f.TouchesLock(w.event) {
			isData[w.object] = true
		}
	}
	return slices.DeleteFunc(all, func(w write) bool {
		isOtherKey := f.Events[w.event].Kind == trace.Redis && w.target != f.LockAt(w.event).Name
		return f.TouchesLock(w.event) && !(isOtherKey && isData[w.object])
	})
}

func writesOfKeys(f *facts.Facts) (all []write) {
	for _, a := range f.Accesses {
		if !a.ByWorker() || a.Verb.Has(trace.Read|trace.Expire) || isBrokers(f, a.Event) {
			continue
		}
		isConditional := a.Exclusive || (a.Verb.Has(trace.Script|trace.Compare|trace.Take|trace.Claim) && !a.Changed)
		if isConditional && f.Events[a.Event].Got(trace.False) {
			continue
		}
		all = append(all, write{
			event: a.Event, at: f.Events[a.Event].At, executed: a.At, target: a.Key.Name, name: a.Key.Shown,
			parts: a.Fields, adds: a.Verb.Has(trace.Add | trace.Take | trace.Claim),
		})
	}
	return all
}

// writesOfTable returns a statement's write of each table with a name. Several schemas may have such a table.
func writesOfTable(f *facts.Facts, event int, table string) (all []write) {
	e := &f.Events[event]
	isReported := f.ReportsRows && e.AllRows
	w := write{
		event: event, at: e.At, executed: e.End(), target: table, adds: adjustsColumn(e.Shown),
		isUnread: !isReported && !isUnreportedInsert(f, event),
	}
	if commit := f.CommitOf(event); commit >= 0 {
		w.at = f.Events[commit].At
	}
	rows := f.RowsOf(facts.Use{Event: event, Table: table})
	if len(rows) == 0 {
		rows = []trace.Row{{RowID: trace.RowID{Table: table}, Change: trace.Inserted}}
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

// isBrokers reports whether a request is a queue library's own, which rightly differs when a job is delivered again.
func isBrokers(f *facts.Facts, event int) bool {
	return f.IsBrokerTraffic(event) || f.IsBrokersOwn(event)
}

// changedTables returns the tables in which a request has changed rows for good.
func changedTables(f *facts.Facts, event int) []string {
	switch e := &f.Events[event]; {
	case !e.Kind.IsSQL() || e.NoEffect || e.Got(trace.Unchanged|trace.Failed):
	case len(e.Written) > 0 && (f.IsCommitted(event) || f.HasCommittedRow(event)):
		return e.Written
	case e.Write && e.Got(trace.Changed) && len(e.Objects) > 0 && f.IsCommitted(event):
		return e.Objects[:1]
	}
	return nil
}

// isUnreportedInsert reports whether a request adds rows on a server that does not report them.
func isUnreportedInsert(f *facts.Facts, event int) bool {
	return !f.ReportsRows && f.Events[event].Does(trace.Add)
}

// writesTo returns the writes to an object.
func (r result) writesTo(object string) (writes []write) {
	for _, w := range r.writes {
		if w.object == object {
			writes = append(writes, w)
		}
	}
	return writes
}

// sitesOf returns the sites of the writes to an object, sorted.
func (r result) sitesOf(object string) (sites []trace.Hash) {
	for _, w := range r.writesTo(object) {
		sites = append(sites, w.site)
	}
	slices.Sort(sites)
	return sites
}

// kind is equal for the writes that the same code makes to one object.
func (w write) kind() string { return fmt.Sprint(w.object, " ", w.site) }
