package wire

import "encoding/base64"

func newPostgresRowDecoder() RowDecoder {
	d := newPostgres()
	d.reported = &transaction{}
	return d
}

// takeNotice reports whether a notice is about rows, and then adds its row to the query that the server is executing.
func (d *postgres) takeNotice(body []byte) bool {
	fields := postgresFields(body)
	if d.reported == nil || fields['C'] != RowNoticeCode {
		return false
	}
	text, err := base64.StdEncoding.DecodeString(fields['M'])
	if err != nil { // the library's notes are plain JSON
		text = []byte(fields['M'])
	}
	d.reported.add(d.executing(), parseRowReport(text))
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
