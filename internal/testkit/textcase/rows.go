package textcase

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// rowChange is a stated change of a row, as in "=> update jobs(7) owner=w1".
type rowChange struct {
	change     trace.Change
	table, key string
	// unique has the row's values in further unique indexes.
	unique []string
	// assignments have the form "name=new" or "name=old>new".
	assignments []string
}

var rowColumn = regexp.MustCompile(`^=> (?:(insert|update|delete) (\w+)\(([^)]*)\)((?: \w+=\S+)*)|truncate (\w+))$`)

func parseRowChange(column string) rowChange {
	m := rowColumn.FindStringSubmatch(column)
	change := cmp.Or(trace.Change(m[1]), trace.Truncated)
	keys := strings.Split(m[3], ";")
	return rowChange{change, m[2] + m[5], keys[0], keys[1:], strings.Fields(m[4])}
}

// cell is a column of a row with its value as a case writes it.
type cell struct{ name, value string }

// cells are the columns of a row, in the order in which the case has named them.
type cells []cell

const (
	null = "NULL"
	// keyColumn is the name of every table's key.
	keyColumn = "(key)"
	// uniquePrefix begins the names of the columns that stand for further unique indexes.
	uniquePrefix = "(unique)"
)

// indexes returns the unique indexes of a row as a server reports them.
func (row cells) indexes() []string {
	names := []string{keyColumn}
	for _, c := range row {
		if strings.HasPrefix(c.name, uniquePrefix) {
			names = append(names, "", c.name)
		}
	}
	return names
}

func (row cells) with(name, value string) cells {
	row = slices.Clone(row)
	if i := slices.IndexFunc(row, func(c cell) bool { return c.name == name }); i >= 0 {
		row[i].value = value
		return row
	}
	return append(row, cell{name, value})
}

// tables has the latest stated values of each row, by its table and its key.
type tables map[[2]string]cells

// apply changes a row, and returns it as it was before and as it is afterwards.
func (all tables) apply(c rowChange) (before, after cells) {
	id := [2]string{c.table, c.key}
	if c.key != "" {
		before = all[id].with(keyColumn, c.key)
	}
	after = before
	for i, value := range c.unique {
		name := fmt.Sprint(uniquePrefix, i)
		after = after.with(name, value)
		before = before.with(name, value) // the stated columns show whether it has changed
	}
	for _, assignment := range c.assignments {
		name, value, _ := strings.Cut(assignment, "=")
		if old, next, hasOld := strings.Cut(value, ">"); hasOld {
			before, value = before.with(name, old), next
		}
		after = after.with(name, value)
	}
	switch all[id] = after; c.change {
	case trace.Inserted:
		return nil, after
	case trace.Deleted:
		delete(all, id)
		return after, nil
	}
	return before, after
}

// rowTime matches a value that is a time of the run.
var rowTime = regexp.MustCompile(`^@-?\d+(\.\d+)?s$`)

func (r *reader) encodeCells(row cells) json.RawMessage {
	var members []string
	for _, c := range row {
		value := c.value
		switch {
		case value == null:
			value = "null"
		case rowTime.MatchString(value):
			at, _ := time.ParseDuration(value[1:]) // the pattern allows only durations
			value = `"` + r.TimeOfDay(at).Format(time.RFC3339Nano) + `"`
		case !json.Valid([]byte(value)):
			value = fmt.Sprintf("%q", value)
		}
		members = append(members, fmt.Sprintf("%q:%s", c.name, value))
	}
	return json.RawMessage("{" + strings.Join(members, ",") + "}")
}

// reportRows applies the changes of a step, and returns the notices with which a server reports them.
func (r *reader) reportRows(s step) (notices []byte) {
	for _, c := range s.rows {
		before, after := r.tables.apply(c)
		indexes := after.indexes()
		if c.change == trace.Deleted {
			indexes = before.indexes()
		}
		report, _ := json.Marshal(map[string]any{ // a row that is no JSON shows as a missing row
			"table": c.table, "change": c.change, "key": indexes,
			"old": r.encodeCells(before), "new": r.encodeCells(after),
		})
		fields := "C" + wire.RowNoticeCode + "\x00M" + base64.StdEncoding.EncodeToString(report) + "\x00\x00"
		notices = append(notices, postgresMessage('N', fields)...)
	}
	return notices
}

// rowColumns returns the columns that state the rows of a request. A value that a report may not show gets a number.
func (w *writer) rowColumns(e *trace.Event) (columns []string) {
	for _, row := range e.Rows {
		name, key, _ := strings.Cut(strings.TrimSuffix(row.Shown, ")"), "(")
		if strings.Contains(key, "?") {
			key = fmt.Sprint("k", w.label("keys", row.Key))
		}
		for _, values := range row.Unique {
			key += fmt.Sprint(";u", w.label("unique", values))
		}
		column := fmt.Sprintf("=> %s %s(%s)", row.Change, name, key)
		if row.Change == trace.Truncated {
			column = "=> truncate " + name
		}
		for _, c := range row.Columns {
			if !strings.HasPrefix(c.Name, uniquePrefix) {
				column += " " + c.Name + "=" + w.assignedValue(row.Change, c)
			}
		}
		columns = append(columns, column)
	}
	return columns
}

func (w *writer) assignedValue(change trace.Change, c trace.Column) string {
	switch change {
	case trace.Inserted:
		return w.value(c.New)
	case trace.Deleted:
		return w.value(c.Old)
	}
	return w.value(c.Old) + ">" + w.value(c.New)
}

func (w *writer) value(v trace.Value) string {
	switch {
	case v.IsNull():
		return null
	case v.IsTime():
		return fmt.Sprintf("@%.3fs", w.TimeOf(v).Seconds())
	}
	return cmp.Or(v.Shown, fmt.Sprint("v", w.label("values", v.Hash)))
}
