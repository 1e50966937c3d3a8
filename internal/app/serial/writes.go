package serial

import (
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// write is a request that has changed an object which is no lock.
type write struct {
	event int
	// object is the object's shape, and name is the object without secrets.
	object, name string
	site         trace.Hash
	// isUnread is true if no item shows what the request has done.
	isUnread bool
}

func writesOf(f *facts.Facts) (all []write) {
	add := func(event int, object, name string, isUnread bool) {
		e := &f.Events[event]
		if !e.IsStartup() && e.Worker <= f.Workers && !f.TouchesLock(event) {
			isUnread = isUnread || slices.Contains(f.Unread, object)
			all = append(all, write{event, shapeOf(object), name, e.Site, isUnread})
		}
	}
	for _, a := range f.Accesses {
		if !a.ByWorker() || a.Verb.Has(trace.Read|trace.Expire) || isBrokers(f, a.Event) {
			continue
		}
		isRefused := (a.Exclusive || a.Verb.Has(trace.Script)) && f.Events[a.Event].Got(trace.False)
		if !isRefused {
			add(a.Event, a.Key.Name, a.Key.Shown, false)
		}
	}
	for i := range f.Events {
		e := &f.Events[i]
		if e.Kind == trace.File && e.Write && len(e.Objects) > 0 {
			_, name, _ := strings.Cut(e.Shown, " ")
			add(i, e.Objects[0], name, false)
		}
		for _, table := range changedTables(f, i) {
			isReported := f.ReportsRows && e.AllRows
			add(i, table, strings.ToLower(table), !isReported && !isUnreportedInsert(f, i))
		}
	}
	return all
}

// isBrokers reports whether a request is a queue library's own, which rightly differs when a job is delivered again.
func isBrokers(f *facts.Facts, event int) bool {
	return f.IsBrokerTraffic(event) || f.IsBrokersOwn(event)
}

// changedTables returns the tables in which a request has changed rows for good.
func changedTables(f *facts.Facts, event int) []string {
	switch e := &f.Events[event]; {
	case !e.Kind.IsSQL() || e.NoEffect || e.Got(trace.Unchanged|trace.Failed):
	case len(e.Written) > 0 && f.IsCommitted(event):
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

// sitesOf returns the sites of the writes to an object, sorted.
func sitesOf(writes []write, object string) (sites []trace.Hash) {
	for _, w := range writes {
		if w.object == object {
			sites = append(sites, w.site)
		}
	}
	slices.Sort(sites)
	return sites
}
