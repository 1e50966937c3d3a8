package runner

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// localTimes converts the times without a zone in a run's SQL to true times. The times that the programs send for one
// table are taken to come from one clock. A column has either those, or the times of a clock of the server. The run's
// mutex guards it.
type localTimes struct {
	tables  map[string]*wallClock
	columns map[tableColumn]*timeColumn
}

type tableColumn struct{ table, column string }

type timeColumn struct {
	clock *wallClock
	// shift turns a value into the time that the program has sent. It is 0 for a column without a zone.
	shift time.Duration
}

// sentTimes is what the rows of a request need to know about its times.
type sentTimes struct {
	// isLocal is as in [wire.Request], and at is the time of day of the request.
	isLocal []bool
	at      time.Time
	// local has the Unix milliseconds of the times without a zone if those are in UTC, and clock is their clock.
	local []int64
	clock *wallClock
	// intervals are what the request adds to the server's clock.
	intervals []time.Duration
}

// resolveMoments converts the moments of a new event.
func (r *run) resolveMoments(e *trace.Event, sent *sentTimes) {
	if !e.Kind.IsSQL() {
		return
	}
	sent.at = time.Now()
	if len(e.Moments) == 0 {
		return
	}
	clock := r.clockOfTable(e)
	var samples []sample
	for i, m := range e.Moments {
		switch {
		case m.UsesDatabaseClock():
			sent.intervals = append(sent.intervals, m.Offset)
			clock.isComparedByServer = clock.isComparedByServer || m.IsCutoff
		case i < len(sent.isLocal) && sent.isLocal[i]:
			sent.local, sent.clock = append(sent.local, m.Time+m.Offset.Milliseconds()), clock
			clock.resolve(wallTime{&e.Moments[i].Time, m.Time})
			samples = append(samples, sample{
				distance: time.UnixMilli(m.Time).Sub(sent.at) + m.Offset, intervals: []time.Duration{m.Offset},
				isCutoff: m.IsCutoff, isDoubtful: r.mayMisreadClock(e.Worker),
			})
		}
	}
	clock.learn(samples...)
}

func (r *run) clockOfTable(e *trace.Event) *wallClock {
	table := ""
	if len(e.Objects) > 0 {
		table = e.Objects[0]
	}
	if r.localTimes.tables == nil {
		r.localTimes.tables = map[string]*wallClock{}
	}
	if r.localTimes.tables[table] == nil {
		r.localTimes.tables[table] = &wallClock{known: append([]time.Duration{0}, r.app.Zones...), isProgram: true}
	}
	return r.localTimes.tables[table]
}

// mayMisreadClock reports whether a worker's clock is wrong, or whether it may have been held up after reading it.
func (r *run) mayMisreadClock(worker int) bool {
	hasWrongClock := func(f plan.Fault) bool { return f.Kind == plan.ClockAhead && f.Worker == worker }
	hasStruck := func(f trace.Fault) bool { return f.Worker == worker }
	return slices.ContainsFunc(r.plan.Faults, hasWrongClock) || slices.ContainsFunc(r.Faults, hasStruck)
}

// resolveRow converts the times of a row that a request has changed.
func (l *localTimes) resolveRow(recorded *trace.Row, row *wire.Row, sent *sentTimes) {
	if l.columns == nil {
		l.columns = map[tableColumn]*timeColumn{}
	}
	for i, c := range row.Columns {
		if c.Old.Time == 0 && c.New.Time == 0 {
			continue
		}
		name := tableColumn{row.Table, c.Name}
		column := l.columns[name]
		if column == nil {
			column = &timeColumn{clock: &wallClock{known: []time.Duration{row.Zone, 0}, zone: row.Zone}}
			l.columns[name] = column
		}
		if c.Old != c.New && isNear(c.New, sent.at) && !column.clock.isProgram {
			column.learn(c.New, row.Zone, sent)
		}
		column.resolve(&recorded.Columns[i].Old.Time, c.Old, sent.at)
		column.resolve(&recorded.Columns[i].New.Time, c.New, sent.at)
	}
}

func isNear(v wire.Value, at time.Time) bool {
	return v.IsTimestamp && time.UnixMilli(v.Time).Sub(at).Abs() <= farthestSample
}

func (c *timeColumn) resolve(recorded *int64, v wire.Value, at time.Time) {
	if isNear(v, at) && (v.IsLocal || c.clock.isProgram) {
		c.clock.resolve(wallTime{recorded, v.Time + c.shift.Milliseconds()})
	}
}

// learn finds out where a new value comes from.
func (c *timeColumn) learn(v wire.Value, session time.Duration, sent *sentTimes) {
	shifts := []time.Duration{0}
	if !v.IsLocal { // the server reads a text in the session's zone, and a binary value in UTC
		shifts = []time.Duration{session, 0}
	}
	for _, shift := range shifts {
		isValue := func(local int64) bool {
			return (time.Duration(v.Time-local)*time.Millisecond + shift).Abs() < time.Second
		}
		if !slices.ContainsFunc(sent.local, isValue) {
			continue
		}
		earlier := c.clock.unresolved
		c.clock, c.shift, sent.clock.session = sent.clock, shift, session
		if !v.IsLocal {
			c.clock.declared = &shift
		}
		c.clock.learn()
		for _, t := range earlier {
			c.clock.resolve(t)
		}
		return
	}
	if v.IsLocal {
		c.clock.session = session
		c.clock.learn(sample{distance: time.UnixMilli(v.Time).Sub(sent.at), intervals: sent.intervals})
	}
}
