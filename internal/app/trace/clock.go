package trace

import "regexp"

// A database of the user's may have the real time, while the programs have virtual time. These types show where the
// two clocks meet.

// ClockUse is how an SQL request uses the database's clock, or times that may come from it. Names are in upper case.
type ClockUse struct {
	// Compares is true if it compares a time with the clock, or returns the clock together with the rows of a table.
	Compares bool `json:",omitempty"`
	// Stamped are the columns into which it stores the clock.
	Stamped []ColumnName `json:",omitempty"`
	// Ordered are the names in its comparisons with <, > or BETWEEN. They include the columns of a lease that it
	// returns, because the program may compare those.
	Ordered []string `json:",omitempty"`
	// SelectsAll is true if it returns all columns.
	SelectsAll bool `json:",omitempty"`
	// Calls are the stored functions that it calls.
	Calls []string `json:",omitempty"`
}

// ColumnName is a column of a table. Either name is empty if it is not known.
type ColumnName struct {
	Table, Column string `json:",omitempty"`
}

// RealClock is where the setup and the schemas of the user's databases use their clocks. Names are in upper case.
type RealClock struct {
	// Stamped are the columns that get the clock from the setup, a default or a stored function.
	Stamped []ColumnName `json:",omitempty"`
	// Comparing are the functions and views that compare a time with the clock, and the tables whose triggers do.
	Comparing []string `json:",omitempty"`
}

var (
	leaseColumn = regexp.MustCompile(`(^|_)(LOCK|LEASE|HEARTBEAT|CLAIM|EXPIR|DEADLINE)|UNTIL$`)
	timeColumn  = regexp.MustCompile(`(^|_)(AT|ON|TS|DUE|SEEN|SINCE|AFTER)$|TIME|DATE`)
)

// IsLeaseColumn reports whether a column in upper case is named like the stamp or the deadline of a lease.
func IsLeaseColumn(name string) bool { return leaseColumn.MatchString(name) }

// IsTimeColumn reports whether a column in upper case is named like a time.
func IsTimeColumn(name string) bool { return timeColumn.MatchString(name) || IsLeaseColumn(name) }
