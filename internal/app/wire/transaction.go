package wire

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// TakeForClient implements [RowDecoder].
func (s *session) TakeForClient() []byte {
	b := s.reported.forClient
	s.reported.forClient = nil
	return b
}

// transaction follows the reported rows of a session until the server reports their fate. So it need not know which
// statements commit or roll back, or what a procedure does.
type transaction struct {
	// rows are the changes that are neither committed nor rolled back, and position is that of the next one.
	rows     []pendingRow
	position uint64
	// isIncomplete is as in [rowReport].
	isIncomplete bool

	forClient []byte
}

// pendingRow is a row with its position in its transaction. The position is 0 if the transaction has not changed any
// value yet, as after an UPDATE that stores what was there.
type pendingRow struct {
	*Row
	position uint64
}

// pass keeps bytes for the client. The receiver may be nil.
func (t *transaction) pass(b []byte) {
	if t != nil {
		t.forClient = append(t.forClient, b...)
	}
}

// add adds a report to the query that the server is executing, which may be nil.
func (t *transaction) add(res *result, report rowReport) {
	t.isIncomplete = t.isIncomplete || report.Incomplete
	t.complete(res)
	switch {
	case report.Position != nil:
		t.position = *report.Position
	case report.Fate != "":
		t.decide(report.Fate, report.Kept)
	case res == nil:
	case report.Table == "" || len(res.changed) == trace.MaxRows:
		res.omitsRows = true
	case report.Permanent:
		row := report.row()
		row.Fate, res.changed = trace.Committed, append(res.changed, row)
	default:
		row := report.row()
		res.changed, t.rows = append(res.changed, row), append(t.rows, pendingRow{row, t.position})
	}
}

// complete notes that a query has run in the transaction. Both may be nil.
func (t *transaction) complete(res *result) {
	if t != nil && res != nil {
		res.omitsRows = res.omitsRows || t.isIncomplete
	}
}

// decide ends the rows above a position, or the whole transaction for 0. Rows whose fate the server does not know stay
// uncommitted.
func (t *transaction) decide(fate trace.Fate, kept uint64) {
	t.isIncomplete = t.isIncomplete && kept > 0
	t.rows = slices.DeleteFunc(t.rows, func(row pendingRow) bool {
		if kept > 0 && row.position <= kept {
			return false
		}
		if fate == trace.Committed || fate == trace.RolledBack {
			row.Fate = fate
		}
		return true
	})
}

// abandon follows the end or the reset of the session. The receiver may be nil.
func (t *transaction) abandon() {
	if t != nil {
		t.decide(trace.RolledBack, 0)
	}
}

// idle follows the status that no transaction is open. The server reports no commit of a transaction that has changed
// no value, and any other rows now belong to a prepared transaction. The receiver may be nil.
func (t *transaction) idle() {
	if t != nil && !slices.ContainsFunc(t.rows, func(row pendingRow) bool { return row.position > 0 }) {
		t.decide(trace.Committed, 0)
	}
}
