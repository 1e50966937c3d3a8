package wire

import (
	"encoding/binary"
	"strings"
	"testing"
)

func pg(kind byte, body string) string {
	return string(binary.BigEndian.AppendUint32([]byte{kind}, uint32(4+len(body)))) + body
}

func pgQuery(text string) string       { return pg('Q', text+"\x00") }
func pgParse(name, text string) string { return pg('P', name+"\x00"+text+"\x00\x00\x00") }
func pgRun(name string) string         { return pg('B', "\x00"+name+"\x00") + pg('E', "\x00") }
func pgDone(tag string) string         { return pg('C', tag+"\x00") }
func pgError(message string) string    { return pg('E', "VERROR\x00M"+message+"\x00\x00") }

func pgRow(columns ...string) string {
	body := []byte{0, byte(len(columns))}
	for _, c := range columns {
		body = append(binary.BigEndian.AppendUint32(body, uint32(len(c))), c...)
	}
	return pg('D', string(body))
}

var (
	pgSync, pgReady   = pg('S', ""), pg('Z', "I")
	pgParsed, pgBound = pg('1', ""), pg('2', "")
	pgLogin           = turn{sent: "\x00\x00\x00\x0e\x00\x03\x00\x00user\x00\x00", received: pg('R', "\x00\x00\x00\x00") + pgReady}
)

var postgresConversations = []conversation{
	{"simple queries", Postgres, []turn{
		{sent: "\x00\x00\x00\x08\x04\xd2\x16\x2f", received: "N"}, pgLogin,
		{pgQuery("SET a = 1") + pgQuery("select n\n from t"), "select n from t", pgDone("SET") + pgReady + pg('N', "") + pgRow("2") + pgDone("SELECT 1") + pgReady, []string{"2"}},
		{pgQuery("LISTEN a"), "LISTEN a", pg('A', "") + pgDone("LISTEN") + pgReady + pg('A', ""), []string{"LISTEN"}},
	}},
	{"prepared statements", Postgres, []turn{
		pgLogin,
		{pgParse("s", "UPDATE t SET n = $1") + pgSync, "", pgParsed + pgReady, nil},
		{pgRun("s") + pgSync + pgRun("s") + pgSync, "UPDATE t SET n = $1; UPDATE t SET n = $1", pgBound + pgDone("UPDATE 1") + pgReady, []string{"UPDATE 1"}},
		{"", "", pgBound + pgDone("UPDATE 1") + pgError("could not serialize") + pgReady, []string{"ERROR: could not serialize"}},
		{pgRun("s") + pg('H', ""), "UPDATE t SET n = $1", pgBound + pgDone("UPDATE 2"), []string{"UPDATE 2"}},
		{pgSync + pgRun("other") + pgSync, "EXECUTE other", pgReady + pgBound + pgDone("DELETE 1") + pgReady, []string{"DELETE 1"}},
	}},
	{"an error in a pipeline", Postgres, []turn{
		pgLogin,
		{
			pgParse("", "DO 1") + pgRun("") + pgParse("", "DO 2") + pgRun("") + pgRun("") + pgSync + pgQuery("DO 3"), "DO 1; DO 2; DO 2; DO 3",
			pgParsed + pgBound + pgDone("DO") + pgError("no") + pgReady + pgDone("DO") + pgReady, []string{"DO", "ERROR: no", "", "DO"},
		},
	}},
	{"COPY", Postgres, []turn{
		pgLogin,
		{pgQuery("COPY t FROM STDIN"), "COPY t FROM STDIN", pg('G', ""), nil},
		{pg('d', pgQuery("DO 1")) + pg('c', ""), "", pgDone("COPY 1") + pgReady, []string{"COPY 1"}},
		{pgQuery("COPY t FROM STDIN") + pg('d', "1") + pg('c', ""), "COPY t FROM STDIN", pg('G', "") + pgDone("COPY 2") + pgReady, []string{"COPY 2"}},
		{pgParse("", "COPY t FROM STDIN") + pgRun("") + pgSync, "COPY t FROM STDIN", pgParsed + pgBound + pg('G', ""), nil},
		{pg('d', "1") + pg('c', "") + pgSync, "", pgDone("COPY 3") + pgReady, []string{"COPY 3"}},
		{pgQuery("COPY t TO STDOUT"), "COPY t TO STDOUT", pg('H', "") + pg('d', pgReady) + pg('c', "") + pgDone("COPY 4") + pgReady, []string{"COPY 4"}},
	}},
	{"secrets", Postgres, []turn{
		pgLogin,
		{pgQuery("TABLE t"), "TABLE t", pgRow("Zq7", "t", "12.50", "4111111111111111", "\xff\xfe") + pgRow("") + pgReady, []string{"?, t, 12.50, ?, -2 (2 rows)"}},
		{pgQuery("TABLE u"), "TABLE u", pg('T', "\x00\x01pin\x00"+strings.Repeat("\x00", 18)) + pgRow("1234") + pgReady, []string{"1 row"}},
		{pgQuery("DO 1"), "DO 1", pgError(`column "a" of relation "t": bad value "Zq7 "Zq7" Zq7"`) + pgReady, []string{`ERROR: column "a" of relation "t": bad value '?'`}},
	}},
}

func TestOnlyTheRefusalOfALockIsADenial(t *testing.T) {
	for _, c := range []struct {
		query, reply string
		want         bool
	}{
		{"SELECT pg_try_advisory_lock(1)", pgRow("f"), true},
		{"SELECT pg_try_advisory_xact_lock($1)", pgRow("\x00"), true},
		{"SELECT pg_try_advisory_lock(1)", pgRow("t"), false},
		{"SELECT done FROM t FOR UPDATE", pgRow("f"), false},
		{"SELECT 1 FROM t FOR UPDATE NOWAIT", pg('E', "C55P03\x00Mbusy\x00\x00"), true},
	} {
		d := NewDecoder(Postgres)
		d.Request([]byte(pgLogin.sent + pgQuery(c.query)))
		if got := d.Replies([]byte(pgLogin.received + c.reply + pgReady)); len(got) != 1 || got[0].Denied != c.want {
			t.Errorf("%s -> %q: %+v", c.query, c.reply, got)
		}
	}
}
