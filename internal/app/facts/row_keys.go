package facts

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// rowKeys gives the rows of a run the keys under which they can be claimed. Rows that a unique index keeps apart are
// one lock, although each may get a new ID:
//
//	w1  INSERT locks (id 1, name 'a')             DELETE
//	w2                                 refused            INSERT locks (id 2, name 'a')
type rowKeys struct {
	// byIndex has the rows under their values in each unique index.
	byIndex map[trace.RowID]*keyedRow
	// byValues maps the present values of a row in a table without a key to the row's name.
	byValues map[string]string
}

type keyedRow struct {
	key trace.Key
	// unique is the latest [trace.Row.Unique], which an update may have changed.
	unique []trace.Hash
}

func newRowKeys() *rowKeys {
	return &rowKeys{byIndex: map[trace.RowID]*keyedRow{}, byValues: map[string]string{}}
}

// of returns the key of a row. It needs the changes of a run in their order.
func (k *rowKeys) of(row *trace.Row) trace.Key {
	if row.Key == 0 {
		return rowKey(row, k.nameByValues(row))
	}
	known := cmp.Or(k.byIndex[row.RowID], k.predecessor(row))
	if known == nil {
		known = &keyedRow{key: rowKey(row, fmt.Sprint(" ", row.Key))}
	}
	known.unique = row.Unique
	k.byIndex[row.RowID] = known
	for _, values := range row.Unique {
		k.byIndex[trace.RowID{Table: row.Table, Key: values}] = known
	}
	return known.key
}

// predecessor returns the row whose place in a unique index a row has taken, or nil.
func (k *rowKeys) predecessor(row *trace.Row) *keyedRow {
	for _, values := range row.Unique {
		earlier := k.byIndex[trace.RowID{Table: row.Table, Key: values}]
		if earlier != nil && slices.Contains(earlier.unique, values) {
			return earlier
		}
	}
	return nil
}

func (k *rowKeys) nameByValues(row *trace.Row) string {
	before, after := row.Table, row.Table
	for _, column := range row.Columns {
		if !column.Old.IsNull() {
			before += fmt.Sprint(" ", column.Name, column.Old.Hash)
		}
		if !column.New.IsNull() {
			after += fmt.Sprint(" ", column.Name, column.New.Hash)
		}
	}
	name := cmp.Or(k.byValues[before], before)
	if row.Change == trace.Inserted {
		name = after
	}
	if row.Change != trace.Deleted {
		k.byValues[after] = name
	}
	return name
}

func rowKey(row *trace.Row, name string) trace.Key {
	key := tableKey(row.Table)
	key.Name, key.Shown = key.Name+name, "row "+row.Shown
	return key
}
