package wire

import (
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// MySQLRowMarker begins a packet in which holdfast's own MySQL reports a changed row, as JSON. It has the form of an
// error. The server sends it before the result of the statement.
const MySQLRowMarker = "\xff\xfe\xff" + RowNoticeCode

func newMySQLRowDecoder() RowDecoder {
	d := newMySQL()
	d.reported = &transaction{}
	return d
}

// takeReport reports whether a packet is about a row, and then adds that row to the query that the server is executing.
func (d *mysql) takeReport(payload []byte) bool {
	if d.reported == nil || !isMySQLReport(payload) {
		return false
	}
	if len(d.pending) > 0 {
		d.reported.add(d.pending[0].result, parseRowReport(payload[len(MySQLRowMarker):]))
	}
	return true
}

func isMySQLReport(payload []byte) bool {
	return len(payload) >= len(MySQLRowMarker) && string(payload[:len(MySQLRowMarker)]) == MySQLRowMarker
}

// completeStatement follows the result of a query's next statement. Unlike PostgreSQL, the server does not name the
// statement in it.
func (d *mysql) completeStatement(res *result, tag string) {
	t, planned := d.reported, res.nextStatement()
	switch {
	case t == nil:
	case planned.verb == "TRUNCATE": // it fires no trigger
		t.add(res, rowReport{Table: strings.ToLower(planned.truncated), Change: string(trace.Truncated)})
	case res.query.defines && countIn(tag) > 0: // a new table has no triggers yet
		res.omitsRows = true
	case planned.beginsTransaction: // which commits the one before
		t.complete(res, "COMMIT")
	default:
		t.complete(res, planned.verb)
	}
	if t != nil {
		res.kept = len(res.changed)
	}
	res.complete(tag)
}

// failStatement rolls back the rows of a statement that has failed. The rest of its transaction stays, unless the
// server has ended a deadlock.
func (d *mysql) failStatement(res *result, isDeadlock bool) {
	d.inTransaction = d.inTransaction && !isDeadlock
	t := d.reported
	if t == nil {
		return
	}
	failed := res.changed[res.kept:]
	if isProcedure := res.nextStatement().verb == "CALL"; isProcedure && len(failed) > 0 && !isDeadlock {
		res.omitsRows = true // its earlier statements keep their effect
		return
	}
	t.rollBack(failed)
	if isDeadlock {
		t.end(trace.RolledBack)
	}
}
