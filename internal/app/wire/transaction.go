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

// transaction follows the reported rows of a session until their fate is known. It does not see a transaction or a
// subtransaction that ends within a statement, as in a procedure or in a block with an exception handler.
type transaction struct {
	// rows are the changes that are neither committed nor rolled back.
	rows       []*Row
	savepoints []savepoint
	// isAborted is true after an error, until a rollback.
	isAborted bool
	// isIncomplete is as in [rowReport].
	isIncomplete bool

	forClient []byte
}

type savepoint struct {
	name string
	// rows counts the transaction's rows before it.
	rows int
}

// pass keeps bytes for the client. The receiver may be nil.
func (t *transaction) pass(b []byte) {
	if t != nil {
		t.forClient = append(t.forClient, b...)
	}
}

// add adds a reported row to the query that the server is executing, which may be nil.
func (t *transaction) add(res *result, report rowReport) {
	t.isIncomplete = t.isIncomplete || report.Incomplete
	switch {
	case res == nil:
	case report.Table == "" || len(res.changed) == trace.MaxRows:
		res.omitsRows = true
	case report.Permanent:
		row := report.row()
		row.Fate, res.changed = trace.Committed, append(res.changed, row)
	default:
		row := report.row()
		res.changed, t.rows = append(res.changed, row), append(t.rows, row)
	}
}

// complete follows the command tag of a query's next statement. The receiver may be nil.
func (t *transaction) complete(res *result, tag string) {
	if t == nil {
		return
	}
	res.omitsRows = res.omitsRows || t.isIncomplete
	name := res.nextStatement().savepoint
	named := len(t.savepoints) - 1
	for named >= 0 && t.savepoints[named].name != name {
		named--
	}
	switch {
	case tag == "COMMIT":
		t.end(trace.Committed)
	case tag == "PREPARE TRANSACTION": // any session may end it
		t.end(trace.Uncommitted)
	case tag == "SAVEPOINT":
		t.savepoints = append(t.savepoints, savepoint{name, len(t.rows)})
	case tag == "RELEASE" && named >= 0:
		t.savepoints = t.savepoints[:named]
	case tag == "ROLLBACK" && named >= 0:
		t.savepoints, t.isAborted = t.savepoints[:named+1], false
		t.rollBackToSavepoint()
	case tag == "ROLLBACK":
		t.end(trace.RolledBack)
	}
}

// abort follows an error. The receiver may be nil.
func (t *transaction) abort(isFatal bool) {
	switch {
	case t == nil:
	case isFatal:
		t.end(trace.RolledBack)
	default:
		t.isAborted = true
		t.rollBackToSavepoint()
	}
}

// idle follows the message that no transaction is open. The receiver may be nil.
func (t *transaction) idle() {
	switch {
	case t == nil:
	case t.isAborted:
		t.end(trace.RolledBack)
	default:
		t.end(trace.Committed)
	}
}

// rollBackToSavepoint rolls back the rows after the latest savepoint, or all rows if there is none.
func (t *transaction) rollBackToSavepoint() {
	kept := 0
	if n := len(t.savepoints); n > 0 {
		kept = t.savepoints[n-1].rows
	}
	setFate(t.rows[kept:], trace.RolledBack)
	t.rows = slices.Delete(t.rows, kept, len(t.rows))
}

// rollBack rolls back those of the transaction's rows that a failed statement has changed.
func (t *transaction) rollBack(failed []*Row) {
	if first := slices.IndexFunc(t.rows, func(row *Row) bool { return slices.Contains(failed, row) }); first >= 0 {
		setFate(t.rows[first:], trace.RolledBack)
		t.rows = t.rows[:first]
	}
}

func (t *transaction) end(fate trace.Fate) {
	setFate(t.rows, fate)
	*t = transaction{forClient: t.forClient}
}

func setFate(rows []*Row, fate trace.Fate) {
	for _, row := range rows {
		row.Fate = fate
	}
}
