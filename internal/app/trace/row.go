package trace

import "time"

const (
	// MaxRows bounds the rows of an event.
	MaxRows = 50
	// MaxRowsOfTable is how many rows of one table a transaction of PostgreSQL reports; see package database.
	MaxRowsOfTable = 200
	// MaxColumns bounds the columns of a row. Columns that have changed are kept first.
	MaxColumns = 32
)

// Row is one change of one row, as holdfast's own database has reported it.
type Row struct {
	RowID
	// Unique is like Key for each further unique index in which the row has no null.
	Unique []Hash `json:",omitempty"`
	// Schema is empty for the schema public, and for the main database in MySQL.
	Schema string `json:",omitempty"`
	// Shown names the row without secrets, as in "jobs(7)".
	Shown  string
	Change Change
	// Columns are in the table's order. They omit the key, unless it has changed, and what is null before and after.
	Columns []Column `json:",omitempty"`
	// Fate is what became of the change, and EndedBy is the index of the request that decided it. That is the row's own
	// event outside a transaction. EndedBy has no meaning while the fate is [Uncommitted].
	Fate    Fate `json:",omitempty"`
	EndedBy int  `json:",omitempty"`
}

// RowID identifies a row, also across runs.
type RowID struct {
	// Table is in upper case and has no schema, as in [Op.Objects]. A partition has the name of its root.
	Table string
	// Key covers the schema, and the values of the primary key, or else of the replica identity or of a unique index.
	// It is 0 if the table has none of these, and for a truncation.
	Key Hash `json:",omitempty"`
}

// Change is what a statement has done to a row.
type Change string

// The changes.
const (
	Inserted  Change = "insert"
	Updated   Change = "update"
	Deleted   Change = "delete"
	Truncated Change = "truncate" // stands for all rows of the table
)

// Fate is what became of a change.
type Fate string

// The fates.
const (
	// Uncommitted means that no end of the transaction was seen: its connection broke, or its worker died.
	Uncommitted Fate = ""
	Committed   Fate = "committed"
	RolledBack  Fate = "rolled back"
)

// Column is a column of a changed row. Old is null in an inserted row, and New in a deleted row.
type Column struct {
	Name     string
	Old, New Value `json:",omitzero"`
	// Text is the new value in a run with a [State]. It may contain secrets, and must not be reported.
	Text string `json:",omitempty"`
}

// Changed reports whether the column has got another value.
func (c Column) Changed() bool { return c.Old.Hash != c.New.Hash }

// Value is the value of a column. The zero value is null.
type Value struct {
	Hash Hash
	// Time is the Unix time in milliseconds that the value stands for, or 0. A timestamp has one, of at least 1, and so
	// has a number that is a Unix time near [Epoch] in seconds, or in milli-, micro- or nanoseconds.
	Time int64 `json:",omitempty"`
	// Shown is the value if it is a boolean or a small number, and its column is not named like a secret.
	Shown string `json:",omitempty"`
}

// IsNull reports whether the value is null.
func (v Value) IsNull() bool { return v.Hash == 0 }

// IsTime reports whether the value stands for a time.
func (v Value) IsTime() bool { return v.Time != 0 }

// TimeOf returns the time of the run that a value stands for, between -[Forever] and [Forever].
func (t *Trace) TimeOf(v Value) time.Duration {
	return min(max(time.UnixMilli(v.Time).Sub(t.TimeOfDay(0)), -Forever), Forever)
}

// Column returns the column with a name. A column that the row omits is null before and after.
func (r *Row) Column(name string) Column {
	for _, c := range r.Columns {
		if c.Name == name {
			return c
		}
	}
	return Column{Name: name}
}

// Overlaps reports whether two IDs may stand for the same row.
func (id RowID) Overlaps(other RowID) bool {
	return id.Table == other.Table && (id.Key == other.Key || id.Key == 0 || other.Key == 0)
}
