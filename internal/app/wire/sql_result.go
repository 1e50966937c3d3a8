package wire

import (
	"fmt"
	"regexp"
	"strings"
)

// result collects the reply to a query.
type result struct {
	session *session
	query   *query
	// tries is true if the first column tells whether a lock was granted.
	tries bool
	// secret is true if the query or a column is named like a secret.
	secret bool

	failure string
	// busy is true if the failure is that of a lock which another session holds.
	busy bool
	tag  string
	row  []string // the first
	rows int
	// realTime is as in [Reply].
	realTime string

	// completed counts the statements that have ended. written and mayHaveWritten follow from their tags.
	completed      int
	written        []string
	mayHaveWritten bool
	// changed are the first reported rows, and omitsRows is true if there may be others.
	changed   []*Row
	omitsRows bool
}

// fail records an error, unless there is an earlier one.
func (r *result) fail(message string, busy bool) {
	if r.failure == "" {
		r.failure, r.busy = "ERROR: "+message, busy
	}
}

// addRow counts a row. It calls columns only for the first.
func (r *result) addRow(columns func() []string) {
	if r.rows == 0 {
		r.row = columns()
	}
	r.rows++
}

// appendReply adds the reply of a query that is recorded.
func (r *result) appendReply(replies []Reply) []Reply {
	if !r.query.recorded {
		return replies
	}
	reply := r.summary()
	reply.InTransaction, reply.Changes, reply.RealTime = r.session.inTransaction, r.changes(), r.realTime
	return append(replies, reply)
}

// summary returns a query's error, its first row or its last command tag.
func (r *result) summary() Reply {
	switch {
	case r.failure != "":
		isDeadlock := strings.HasPrefix(strings.ToLower(r.failure), "error: deadlock")
		return Reply{Text: printable(r.failure), Shown: showFailure(r.failure), Denied: r.busy, Deadlock: isDeadlock}
	case r.rows == 0:
		return plainReply(r.tag)
	}
	denied := r.tries && len(r.row) > 0 && (r.row[0] == "f" || r.row[0] == "0")
	return Reply{Text: printableWords(r.row, ", "), Shown: r.showRows(), Denied: denied}
}

// showRows shows the small numbers and the booleans of the first row, and how many rows there are.
func (r *result) showRows() (p Phrase) {
	visible := false
	for i, column := range r.row {
		if i > 0 {
			p.own(", ")
		}
		switch {
		case column == "t", column == "f", column == "NULL", column == "":
			p.own(column)
		case !r.secret && smallNumber.MatchString(column):
			p.data(column)
		default:
			p.own(hiddenValue)
			continue
		}
		visible = visible || column != ""
	}
	count := fmt.Sprintf("%d rows", r.rows)
	switch {
	case !visible && r.rows == 1:
		return plainReply("1 row").Shown
	case !visible:
		return plainReply(count).Shown
	case r.rows > 1:
		p.own(" (" + count + ")")
	}
	return p
}

// schemaName matches the start of a message up to a quoted name that is no data.
var schemaName = regexp.MustCompile(`^[^"']*\b(?i:constraint|relation|column|table|index) ["'][\w.]+["']`)

// showFailure hides what an error quotes. The quotes within a value are not escaped, so nothing
// between the first and the last one is safe.
func showFailure(message string) (p Phrase) {
	for name := schemaName.FindString(message); name != ""; name = schemaName.FindString(message) {
		p.data(name)
		message = message[len(name):]
	}
	first, last := strings.IndexAny(message, `"'`), strings.LastIndexAny(message, `"'`)
	if first < 0 {
		p.data(message)
		return p
	}
	p.data(message[:first])
	p.own("'" + hiddenValue + "'")
	if last > first && len(message) < truncatedFailure {
		p.data(message[last+1:])
	}
	return p
}

// truncatedFailure is a length from which MySQL may have cut a message, and with it the last quote.
const truncatedFailure = 500
