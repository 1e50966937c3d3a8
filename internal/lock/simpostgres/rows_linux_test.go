//go:build !small

package simpostgres

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
)

func message(kind byte, body string) string {
	return string(binary.BigEndian.AppendUint32([]byte{kind}, uint32(4+len(body)))) + body
}

func notice(text string) string { return message('N', "SINFO"+rowNotice+"M"+text+"\x00\x00") }

// note returns a notice of the server's library, which has no severity.
func note(text string) string { return message('N', rowNotice[1:]+"M"+text+"\x00\x00") }

func changed(before, after string) string {
	report := `{"table":"locks","key":["name","","id",""],"old":` + before + `,"new":` + after + `}`
	return notice(base64.StdEncoding.EncodeToString([]byte(report)))
}

func TestOnlyCommittedRowsAreReported(t *testing.T) {
	const first, second, other = `{"name":"a","v":1}`, `{"name":"a","v":2}`, `{"name":"b","v":1}`
	position := func(n int) string { return note(fmt.Sprintf(`{"position": %d}`, n)) }
	fate := func(fate string, kept int) string { return note(fmt.Sprintf(`{"fate": %q, "kept": %d}`, fate, kept)) }
	begin, insert, commit := position(1), changed("null", first), fate("committed", 0)
	idle := message('Z', "I")
	for name, c := range map[string]struct {
		messages []string
		want     string
	}{
		"an insert":           {[]string{begin, insert, commit, idle}, "put locks(a)"},
		"an update":           {[]string{begin, changed(first, second), commit}, "put locks(a)"},
		"a delete":            {[]string{begin, changed(first, "null"), commit}, "deleted locks(a)"},
		"a new key":           {[]string{begin, changed(first, other), commit}, "deleted locks(a), put locks(b)"},
		"the same values":     {[]string{begin, changed(first, first), commit}, ""},
		"an open transaction": {[]string{begin, insert, message('Z', "T")}, ""},
		"a rollback":          {[]string{begin, insert, fate("rolled back", 0), begin, commit}, ""},
		"a subtransaction": {
			[]string{begin, insert, position(2), changed(first, "null"), fate("rolled back", 1), commit}, "put locks(a)",
		},
		"a prepared transaction": {[]string{begin, insert, fate("unknown", 0)}, "unknown "},
		"unknown rows":           {[]string{begin, notice("unknown rows"), commit}, "unknown "},
		"the lock's notice":      {[]string{message('N', "SNOTICE\x00C00000\x00Mhello\x00\x00"), idle}, ""},
		"TLS is declined":        {[]string{"N"}, ""},
	} {
		var want string
		for _, m := range c.messages {
			if !strings.Contains(m, rowNotice[1:]) {
				want += m
			}
		}
		forClient, committed := new(rowReader).read([]byte(strings.Join(c.messages, "")))
		var changes []string
		for _, e := range committed {
			changes = append(changes, e.Change+" "+e.Key)
		}
		if got := strings.Join(changes, ", "); got != c.want || string(forClient) != want {
			t.Errorf("%s gives the changes %q, and the reply %q", name, got, forClient)
		}
	}
}
