package serial

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// rowsOf returns the items of each row that a run has changed for good. On a server that does not report its rows, each
// statement that adds some stands for them.
func (m masks) rowsOf(f *facts.Facts) (items []item) {
	for _, u := range f.Uses() {
		if e := &f.Events[u.Event]; u.Table != "" && u.Commit >= 0 && isUnreportedInsert(f, u.Event) && !e.IsStartup() {
			row := trace.Row{RowID: trace.RowID{Table: u.Table}, Change: trace.Inserted}
			row.Shown = nameOf(row)
			row.Columns = []trace.Column{{Name: "statement", Text: fmt.Sprint("h", e.Content, e.Parameters)}}
			items = append(items, m.itemsOfRow(row)...)
		}
	}
	for _, row := range finalRows(f) {
		items = append(items, m.itemsOfRow(row)...)
	}
	return items
}

// nameOf returns the name of a row's table, with its schema unless that is the default.
func nameOf(row trace.Row) string {
	return strings.ToLower(strings.TrimPrefix(row.Schema+"."+row.Table, "."))
}

// itemsOfRow returns an item for a row, and for each element of the arrays in its documents.
func (m masks) itemsOfRow(row trace.Row) (items []item) {
	name := nameOf(row)
	raw := trace.Item{Kind: trace.RowItem, Object: name, Text: name, Name: name, Shown: row.Shown}
	it := m.newItem(raw, string(row.Change))
	it.IsElement = row.Change == trace.Inserted
	if !it.IsElement { // a new row's key may come from a sequence, whose gaps mean nothing
		it.values = append(it.values, value{name: "key", text: fmt.Sprint("h", row.Key)})
	}
	for _, c := range row.Columns {
		if isDocument(c.Text) {
			records := parse(c.Name, c.Text)
			m.addFields(&it, records[0].fields)
			items = append(items, m.itemsOfRecords(raw, records[1:])...)
			continue
		}
		it.values = append(it.values, value{c.Name + fieldSeparator, textOf(c), true})
		if c.New.Shown != "" && row.Change == trace.Updated {
			it.Shown += fmt.Sprintf(" %s=%s", c.Name, c.New.Shown)
		}
	}
	items = append(items, it)
	for i := range items {
		items[i].table = strings.ToLower(row.Table)
	}
	return items
}

// textOf returns a text that is equal for equal values, and that shows how precise a time is.
func textOf(c trace.Column) string {
	v := c.New
	switch {
	case v.IsTime() && v.Time%1000 == 0:
		return fmt.Sprint(v.Time / 1000)
	case v.IsTime():
		return fmt.Sprint(v.Time)
	}
	return cmp.Or(c.Text, v.Shown, fmt.Sprint("h", v.Hash))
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
