//go:build !small

package simpostgres

import (
	"encoding/base64"
	"encoding/binary"
	"strings"
	"testing"
)

func message(kind byte, body string) string {
	return string(binary.BigEndian.AppendUint32([]byte{kind}, uint32(4+len(body)))) + body
}

func notice(text string) string { return message('N', "SINFO"+rowNotice+"M"+text+"\x00\x00") }

func changed(before, after string) string {
	report := `{"table":"locks","key":["name","","id",""],"old":` + before + `,"new":` + after + `}`
	return notice(base64.StdEncoding.EncodeToString([]byte(report)))
}

func TestOnlyCommittedRowsAreReported(t *testing.T) {
	const first, second, other = `{"name":"a","v":1}`, `{"name":"a","v":2}`, `{"name":"b","v":1}`
	insert, idle, busy := changed("null", first), message('Z', "I"), message('Z', "T")
	completed := func(command string) string { return message('C', command+"\x00") }
	for name, c := range map[string]struct {
		messages []string
		want     string
	}{
		"an insert":           {[]string{insert, idle}, "put locks(a)"},
		"an update":           {[]string{changed(first, second), idle}, "put locks(a)"},
		"a delete":            {[]string{changed(first, "null"), idle}, "deleted locks(a)"},
		"a new key":           {[]string{changed(first, other), idle}, "deleted locks(a), put locks(b)"},
		"the same values":     {[]string{changed(first, first), idle}, ""},
		"an open transaction": {[]string{insert, busy}, ""},
		"a commit":            {[]string{insert, busy, completed("COMMIT"), busy}, "put locks(a)"},
		"a rollback":          {[]string{insert, busy, completed("ROLLBACK"), idle}, ""},
		"an error":            {[]string{insert, message('E', "\x00"), idle}, ""},
		"a savepoint":         {[]string{insert, completed("SAVEPOINT"), completed("ROLLBACK"), idle}, "unknown "},
		"unknown rows":        {[]string{notice("unknown rows"), idle}, "unknown "},
		"the lock's notice":   {[]string{message('N', "SNOTICE\x00C00000\x00Mhello\x00\x00"), idle}, ""},
		"TLS is declined":     {[]string{"N"}, ""},
	} {
		var want string
		for _, m := range c.messages {
			if !strings.Contains(m, rowNotice) {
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
