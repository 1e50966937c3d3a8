package simpostgres

import (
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

// rowReader takes those notices out of the replies of one session, and keeps their changes until the server's library
// reports their fate; see transaction.c in package virtual. Only the server knows what an exception handler undoes.
type rowReader struct {
	client  string
	pending []pendingChange
	// position is that of the next changes: the number of the latest subtransaction that has begun.
	position uint64
}

type pendingChange struct {
	history.Entry
	position uint64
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
		if kind == 'N' && strings.Contains("\x00"+string(body), rowNotice) { // the code may be the first field
			committed = append(committed, r.follow(body)...)
		} else {
			forClient = append(forClient, reply[:end]...)
		}
		reply = reply[end:]
	}
	return append(forClient, reply...), committed
}

// libraryNote is a notice of the server's library. It has either the position of the rows that follow, or the fate of
// the rows whose position is above Kept.
type libraryNote struct {
	Position uint64
	Fate     string
	Kept     uint64
}

// follow returns the changes that a notice commits.
func (r *rowReader) follow(notice []byte) (committed []history.Entry) {
	_, text, _ := strings.Cut(string(notice), "\x00M")
	text, _, _ = strings.Cut(text, "\x00")
	var note libraryNote
	switch {
	case json.Unmarshal([]byte(text), &note) != nil: // the report of a row is in Base64
		for _, change := range r.changesIn(text) {
			r.pending = append(r.pending, pendingChange{change, r.position})
		}
	case note.Fate == "":
		r.position = note.Position
	default:
		return r.decide(note)
	}
	return nil
}

// decide ends the changes that have a fate now, and returns those that may have taken effect.
func (r *rowReader) decide(note libraryNote) (committed []history.Entry) {
	first := slices.IndexFunc(r.pending, func(c pendingChange) bool { return c.position > note.Kept })
	if first < 0 {
		return nil
	}
	decided := r.pending[first:]
	r.pending = r.pending[:first]
	switch note.Fate {
	case "rolled back":
	case "committed":
		for _, change := range decided {
			committed = append(committed, change.Entry)
		}
	default: // any session may end a prepared transaction
		committed = []history.Entry{{Change: history.EntryUnknown}}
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

// changesIn returns the changes in the report of a row.
func (r *rowReader) changesIn(text string) (changes []history.Entry) {
	var report rowReport
	decoded, err := base64.StdEncoding.DecodeString(text)
	if err != nil || json.Unmarshal(decoded, &report) != nil || report.Incomplete || report.Change == "TRUNCATE" {
		return []history.Entry{{Change: history.EntryUnknown}}
	}
	// An upsert that is refused often writes the holder's values again.
	if maps.EqualFunc(report.Old, report.New, slices.Equal) {
		return nil
	}
	before, after := report.name(report.Old), report.name(report.New)
	if before != "" && before != after {
		changes = append(changes, history.Entry{Change: history.EntryDeleted, Key: before, Client: r.client})
	}
	if after != "" {
		changes = append(changes, history.Entry{Change: history.EntryPut, Key: after, Client: r.client})
	}
	return changes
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
