package wire

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// RowDecoder is the decoder for a database that has run [ReportRowsSQL].
type RowDecoder struct{ *postgres }

// NewRowDecoder returns the decoder of a new connection.
func NewRowDecoder() RowDecoder {
	d := newPostgres()
	d.reported = &transaction{}
	return RowDecoder{d}
}

// TakeForClient returns what the server has sent since the previous call, without the notices about rows. It keeps an
// incomplete message back.
func (d RowDecoder) TakeForClient() []byte {
	b := d.reported.forClient
	d.reported.forClient = nil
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

// takeNotice reports whether a notice is about rows, and then adds its row to the query that the server is executing.
func (d *postgres) takeNotice(body []byte) bool {
	fields, t := postgresFields(body), d.reported
	if t == nil || fields['C'] != RowNoticeCode {
		return false
	}
	report, res := parseRowReport(fields['M']), d.executing()
	t.isIncomplete = t.isIncomplete || report.Incomplete
	switch {
	case res == nil:
	case report.Table == "" || len(res.changed) == trace.MaxRows:
		res.omitsRows = true
	default:
		row := report.row()
		res.changed, t.rows = append(res.changed, row), append(t.rows, row)
	}
	return true
}

// executing returns the result of the query that the server is executing, or nil. A deferred trigger runs at the Sync
// after its query.
func (d *postgres) executing() *result {
	d.skip()
	if len(d.pending) > 0 && d.pending[0].result != nil {
		return d.pending[0].result
	}
	if n := len(d.results); n > 0 {
		return d.results[n-1]
	}
	return nil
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

func (t *transaction) end(fate trace.Fate) {
	setFate(t.rows, fate)
	*t = transaction{forClient: t.forClient}
}

func setFate(rows []*Row, fate trace.Fate) {
	for _, row := range rows {
		row.Fate = fate
	}
}
