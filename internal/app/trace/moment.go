package trace

import (
	"slices"
	"time"
)

// Moment is a time that an SQL request names: in a literal, in a parameter, or by the database's clock.
type Moment struct {
	// Time is a Unix time in milliseconds that the program has sent, or 0 for the database's clock.
	Time int64 `json:",omitempty"`
	// Offset is the interval that the statement adds to that time.
	Offset time.Duration `json:",omitempty"`
	// IsCutoff is true if the statement looks for rows with an earlier time, as in "locked_at < $1".
	IsCutoff bool `json:",omitempty"`
}

// UsesDatabaseClock reports whether the time comes from the database.
func (m Moment) UsesDatabaseClock() bool { return m.Time == 0 }

// When returns the time of the run that a moment of a request stands for, if all clocks agree.
func (t *Trace) When(e *Event, m Moment) time.Duration {
	if m.UsesDatabaseClock() {
		return e.At + m.Offset
	}
	return t.TimeOf(Value{Time: m.Time}) + m.Offset
}

// SendsTime reports whether a request carries a time of day from its worker's clock.
func (e *Event) SendsTime() bool {
	return len(e.Times) > 0 || slices.ContainsFunc(e.Moments, func(m Moment) bool { return !m.UsesDatabaseClock() })
}
