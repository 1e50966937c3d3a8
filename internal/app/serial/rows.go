package serial

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// rowsOf returns an item for each row that a run has changed for good. On a server that does not report its rows, each
// statement that adds some stands for them.
func rowsOf(f *facts.Facts) (items []item) {
	for i := range f.Events {
		if tables := changedTables(f, i); tables != nil && isUnreportedInsert(f, i) && !f.Events[i].IsStartup() {
			e := &f.Events[i]
			it := newRowItem(tables[0], trace.Inserted, strings.ToLower(tables[0]))
			it.values = []value{{"statement", fmt.Sprint("h", e.Content, e.Parameters)}}
			items = append(items, it)
		}
	}
	for _, row := range finalRows(f) {
		it := newRowItem(row.Table, row.Change, row.Shown)
		if row.Change != trace.Inserted { // a new row's key may come from a sequence, whose gaps mean nothing
			it.values = []value{{"key", fmt.Sprint("h", row.Key)}}
		}
		for _, c := range row.Columns {
			it.values = append(it.values, value{c.Name, textOf(c.New)})
			if c.New.Shown != "" && row.Change == trace.Updated {
				it.Shown += fmt.Sprintf(" %s=%s", c.Name, c.New.Shown)
			}
		}
		items = append(items, it)
	}
	return items
}

func newRowItem(table string, change trace.Change, shown string) item {
	return item{
		Item:  trace.Item{Kind: trace.RowItem, Name: strings.ToLower(table), Shown: shown},
		shape: fmt.Sprint(trace.RowItem, " ", change, " ", shapeOf(table)), object: shapeOf(table),
	}
}

// textOf returns a text that is equal for equal values, and that shows how precise a time is.
func textOf(v trace.Value) string {
	switch {
	case v.IsTime() && v.Time%1000 == 0:
		return fmt.Sprint(v.Time / 1000)
	case v.IsTime():
		return fmt.Sprint(v.Time)
	}
	return cmp.Or(v.Shown, fmt.Sprint("h", v.Hash))
}

// finalRows returns the last state of each row that has committed changes. A row that the run has inserted counts as
// inserted, whatever followed.
func finalRows(f *facts.Facts) (rows []trace.Row) {
	var changes []trace.Row
	for i := range f.Events {
		for _, row := range f.Events[i].Rows {
			if e := &f.Events[i]; row.Fate == trace.Committed && !e.IsStartup() && e.Worker <= f.Workers {
				changes = append(changes, row)
			}
		}
	}
	// A statement that has waited for a row is older than the change for which it has waited.
	slices.SortStableFunc(changes, func(a, b trace.Row) int {
		return cmp.Compare(f.Events[a.EndedBy].End(), f.Events[b.EndedBy].End())
	})
	index := map[trace.RowID]int{}
	for _, row := range changes {
		i, isKnown := index[row.RowID]
		switch {
		case !isKnown || row.Key == 0:
			index[row.RowID], rows = len(rows), append(rows, row)
		case rows[i].Change == trace.Inserted && row.Change == trace.Deleted:
			rows[i].Change = ""
			delete(index, row.RowID)
		case rows[i].Change == trace.Inserted:
			rows[i].Columns = row.Columns
		default:
			rows[i] = row
		}
	}
	return slices.DeleteFunc(rows, func(row trace.Row) bool { return row.Change == "" })
}
