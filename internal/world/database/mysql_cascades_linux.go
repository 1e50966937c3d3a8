package database

import (
	"context"
	"fmt"
	"slices"
	"strings"
)

// A cascade of a foreign key fires no trigger, and a trigger that read the child tables would lock their rows. So the
// parent's triggers stop the statement before and after the row's change, and holdfast compares those tables on its own
// connection, which sees uncommitted rows and takes no locks.

// maxCascadeRows bounds the rows of a table that is compared.
const maxCascadeRows = 5000

// unknownRows is a report that stands for any rows.
const unknownRows = "{}"

// cascadeQuestion returns the number with which a table's trigger asks for a comparison.
func cascadeQuestion(t *table, isAfter bool) int64 {
	if isAfter {
		return -int64(t.id())
	}
	return int64(t.id())
}

// image has the rows of the tables that a cascade can reach.
type image struct {
	tables [][]imageRow
	// waits is the session's count of waits. Other sessions have run if that has changed.
	waits uint32
}

// imageRow has JSON. The key of a table without one is the whole row.
type imageRow struct{ description, key, values string }

// Answer implements [Host].
func (m *mysql) Answer(ctx context.Context, session Session) {
	defer session.Resume()
	question := m.shared.question.Load()
	current := m.readImage(ctx, session, uint32(max(question, -question)))
	if question > 0 {
		m.images[session.id] = current
		return
	}
	reports := []string{unknownRows}
	if before := m.images[session.id]; before != nil && current != nil && before.waits == current.waits {
		reports = nil
		for i := range current.tables {
			reports = append(reports, compareRows(before.tables[i], current.tables[i])...)
		}
	}
	delete(m.images, session.id)
	answer := strings.Join(append(reports, "\x00"), "\x00")
	if len(reports) > MaxRows || len(answer) > len(m.shared.answer) {
		answer = unknownRows + "\x00\x00"
	}
	copy(m.shared.answer[:], answer)
}

// readImage returns nil if a table is too large or cannot be read.
func (m *mysql) readImage(ctx context.Context, session Session, parentID uint32) *image {
	parent := m.catalog.find(func(t *table) bool { return t.id() == parentID })
	if parent == nil {
		return nil
	}
	result := &image{waits: session.Waits()}
	for _, t := range m.catalog.descendants(parent) {
		key := *t
		if len(t.Indexes) > 0 {
			isOther := func(c column) bool { return !slices.Contains(t.Indexes[0], c.Name) }
			key.Columns = slices.DeleteFunc(slices.Clone(t.Columns), isOther)
		}
		rows, err := m.query(ctx, fmt.Sprintf("SELECT JSON_OBJECT(%s), %s, %s FROM %s LIMIT %d",
			m.catalog.describe(t), key.object(""), t.object(""), t.quoted(), maxCascadeRows+1))
		if err != nil || len(rows) > maxCascadeRows {
			return nil
		}
		var all []imageRow
		for _, row := range rows {
			all = append(all, imageRow{row[0], row[1], row[2]})
		}
		result.tables = append(result.tables, all)
	}
	return result
}

// compareRows returns the reports of the changes between two states of a table.
func compareRows(before, after []imageRow) (reports []string) {
	report := func(row imageRow, change, oldValues, newValues string) {
		const format = `%s, "change": %q, "old": %s, "new": %s}`
		members := strings.TrimSuffix(row.description, "}")
		reports = append(reports, fmt.Sprintf(format, members, change, oldValues, newValues))
	}
	unmatched := map[string][]string{}
	for _, row := range after {
		unmatched[row.key] = append(unmatched[row.key], row.values)
	}
	take := func(key string) (values string, ok bool) {
		if len(unmatched[key]) == 0 {
			return "", false
		}
		values, unmatched[key] = unmatched[key][0], unmatched[key][1:]
		return values, true
	}
	for _, row := range before {
		if values, remains := take(row.key); !remains {
			report(row, "DELETE", row.values, "null")
		} else if values != row.values {
			report(row, "UPDATE", row.values, values)
		}
	}
	for _, row := range after {
		if values, isNew := take(row.key); isNew {
			report(row, "INSERT", "null", values)
		}
	}
	return reports
}
