package wire

import (
	"bytes"
	"fmt"
	"regexp"
	"strconv"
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
	var executing *result
	if len(d.pending) > 0 {
		executing = d.pending[0].result
	}
	report := parseRowReport(payload[len(MySQLRowMarker):])
	switch {
	case report.ANSIQuotes != nil:
		d.reportedANSIQuotes = *report.ANSIQuotes
	case report.InsertID != nil:
		d.correction.InsertID = report.InsertID
	case report.Surplus > 0:
		d.correction.Surplus = report.Surplus
	default:
		d.reported.add(executing, report)
	}
	return true
}

func isMySQLReport(payload []byte) bool {
	return len(payload) >= len(MySQLRowMarker) && string(payload[:len(MySQLRowMarker)]) == MySQLRowMarker
}

// completeStatement follows the result of a query's next statement.
func (d *mysql) completeStatement(res *result, tag string) {
	t, planned := d.reported, res.nextStatement()
	switch {
	case t == nil:
	case planned.verb == "TRUNCATE": // it fires no trigger
		table := strings.ToLower(planned.truncated)
		t.add(res, rowReport{Table: table, Change: string(trace.Truncated), Permanent: true})
	case res.query.defines && countIn(tag) > 0: // a new table has no triggers yet
		res.omitsRows = true
	default:
		t.complete(res)
	}
	res.complete(tag)
}

// mysqlCorrection is what holdfast's triggers have changed in the result of a statement.
type mysqlCorrection struct {
	// InsertID is the argument of LAST_INSERT_ID(expr), which the result lacks.
	InsertID *uint64
	// Surplus is the number of identical rows that REPLACE has counted twice.
	Surplus uint64
}

// correctedVerbs begin the statements whose result is that of the write itself, and not that of a stored program.
var correctedVerbs = set("INSERT REPLACE UPDATE WITH LOAD EXECUTE")

// duplicates matches the number of deleted rows in the result of a REPLACE.
var duplicates = regexp.MustCompile(`(Duplicates|Deleted): (\d+)`)

// correct returns the payload of a packet as a server without triggers sends it, or nil if it needs no change.
func (d *mysql) correct(f mysqlFields) []byte {
	c := d.correction
	if len(f) == 0 || c == (mysqlCorrection{}) {
		return nil
	}
	d.correction = mysqlCorrection{}
	isResult := len(d.pending) > 0 && d.pending[0].state == mysqlResult
	if !isResult || f.fixed(1) != mysqlOK || !correctedVerbs[d.pending[0].result.nextStatement().verb] {
		return nil
	}
	const statusAndWarnings = 4
	changed, id := f.length(), f.length()
	if c.InsertID != nil {
		id = *c.InsertID
	}
	corrected := appendMySQLLength([]byte{mysqlOK}, changed-min(c.Surplus, changed))
	corrected = append(appendMySQLLength(corrected, id), f.bytes(statusAndWarnings)...)
	if len(f) == 0 {
		return corrected
	}
	info := duplicates.ReplaceAllFunc([]byte(f.text()), func(match []byte) []byte {
		name, number, _ := bytes.Cut(match, []byte(" "))
		deleted, _ := strconv.ParseUint(string(number), 10, 64) // it has only digits
		return fmt.Appendf(nil, "%s %d", name, deleted-min(c.Surplus, deleted))
	})
	return append(append(appendMySQLLength(corrected, uint64(len(info))), info...), f...)
}
