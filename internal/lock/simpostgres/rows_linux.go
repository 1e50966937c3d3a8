package simpostgres

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/core/history"
)

// rowNotice is the field of the notices with which the server reports changed rows; see report_rows.sql in package
// database.
const rowNotice = "\x00CHF001\x00"

// rowReader takes those notices out of the replies of one session, and keeps their changes until they are committed.
type rowReader struct {
	client  string
	pending []history.Entry
	// hasSavepoint is true if a rollback may undo only some of them.
	hasSavepoint bool
}

// read returns a reply without the notices, and the changes that it shows to be committed. A reply consists of whole
// messages, except for the one byte that declines TLS.
func (r *rowReader) read(reply []byte) (forClient []byte, committed []history.Entry) {
	const headerSize = 5
	for len(reply) >= headerSize {
		end := 1 + int64(binary.BigEndian.Uint32(reply[1:]))
		if end < headerSize || end > int64(len(reply)) {
			break
		}
		kind, body := reply[0], reply[headerSize:end]
		if kind == 'N' && bytes.Contains(body, []byte(rowNotice)) {
			r.note(body)
		} else {
			forClient, committed = append(forClient, reply[:end]...), append(committed, r.follow(kind, string(body))...)
		}
		reply = reply[end:]
	}
	return append(forClient, reply...), committed
}

// follow returns the changes that a message of the server commits.
func (r *rowReader) follow(kind byte, body string) (committed []history.Entry) {
	completes := func(command string) bool { return kind == 'C' && body == command+"\x00" }
	isUndone := kind == 'E' || completes("ROLLBACK")
	isIdle := kind == 'Z' && body == "I"
	switch {
	case completes("SAVEPOINT"):
		r.hasSavepoint = true
	case len(r.pending) > 0 && (isUndone && r.hasSavepoint || completes("PREPARE TRANSACTION")):
		r.pending = nil
		return []history.Entry{{Change: history.EntryUnknown}}
	case isUndone:
		r.pending = nil
	case isIdle, completes("COMMIT"):
		committed, r.pending, r.hasSavepoint = r.pending, nil, false
	}
	return committed
}

// rowReport is the part of a notice that tells who has which row.
type rowReport struct {
	Schema, Table, Change string
	// Key has the columns of the table's unique indexes, with "" after each index.
	Key        []string
	Old, New   row
	Incomplete bool
}

// row has the values of a row by column. It is nil before an insert, and after a delete.
type row map[string]json.RawMessage

func (r *rowReader) note(notice []byte) {
	_, text, _ := strings.Cut(string(notice), "\x00M")
	text, _, _ = strings.Cut(text, "\x00")
	var report rowReport
	decoded, err := base64.StdEncoding.DecodeString(text)
	if err != nil || json.Unmarshal(decoded, &report) != nil || report.Incomplete || report.Change == "TRUNCATE" {
		r.pending = append(r.pending, history.Entry{Change: history.EntryUnknown})
		return
	}
	// An upsert that is refused often writes the holder's values again.
	if maps.EqualFunc(report.Old, report.New, slices.Equal) {
		return
	}
	before, after := report.name(report.Old), report.name(report.New)
	if before != "" && before != after {
		r.pending = append(r.pending, history.Entry{Change: history.EntryDeleted, Key: before, Client: r.client})
	}
	if after != "" {
		r.pending = append(r.pending, history.Entry{Change: history.EntryPut, Key: after, Client: r.client})
	}
}

// name returns the table and the key of a row, such as locks(orders). Without a unique index, a row has no identity
// that survives an update, and its name is "".
func (r rowReport) name(values row) string {
	var key []string
	for _, column := range r.Key {
		if column == "" || values == nil {
			break
		}
		key = append(key, strings.Trim(string(values[column]), `"`))
	}
	if len(key) == 0 {
		return ""
	}
	return strings.TrimPrefix(r.Schema+"."+r.Table, ".") + "(" + strings.Join(key, ", ") + ")"
}
