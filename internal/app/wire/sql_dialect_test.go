package wire

import (
	"slices"
	"strings"
	"testing"
)

// In each of these characters, the second byte is that of a backslash or a backtick.
const sjisBackslash, sjisBacktick, gbkBackslash, big5Backslash = "\x95\\", "\x83`", "\xbf\\", "\xb3\\"

// mysqlAfterLogin returns a decoder whose client has named a collation, and whose server has answered with a status.
func mysqlAfterLogin(collation byte, status uint16, notes ...string) Decoder {
	d, turns := NewRowDecoder(MySQL), myLogin(0)
	login := []byte(turns[1].sent)
	login[mysqlHeader+8] = collation
	d.Replies([]byte(turns[0].received))
	d.Request(login)
	for _, note := range notes {
		d.Replies([]byte(my(0, MySQLRowMarker+note)))
	}
	d.Replies([]byte(my(2, string([]byte{mysqlOK, 0, 0, byte(status), byte(status >> 8), 0, 0}))))
	return d
}

func TestStringsStayHiddenInEveryDialect(t *testing.T) {
	const utf8, sjis, gbk = 45, 13, 28
	store := func(value string) string { return "UPDATE t SET a = '" + value + "', b = 'Zq7' WHERE c IN (TABLE u)" }
	const joined = " ; SELECT 1 FROM v"
	for name, c := range map[string]struct {
		collation byte
		status    uint16
		// The last query gets sent before the others are answered.
		queries []string
	}{
		"Shift JIS":           {sjis, 0, []string{store(sjisBackslash)}},
		"a single-byte kana":  {sjis, 0, []string{store("\xb1\\'")}},
		"a name":              {sjis, 0, []string{"UPDATE t SET " + sjisBacktick + " = 'Zq7'"}},
		"a quoted name":       {sjis, 0, []string{"UPDATE t SET `" + sjisBacktick + "` = 'Zq7'"}},
		"GBK":                 {gbk, 0, []string{store(gbkBackslash)}},
		"SET NAMES":           {utf8, 0, []string{"SET NAMES 'big5'", store(big5Backslash)}},
		"back to UTF-8":       {gbk, 0, []string{"SET CHARACTER SET utf8mb4", store("表\\'")}},
		"binary data":         {utf8, 0, []string{store("\xbf\\'")}},
		"no escapes":          {utf8, mysqlNoBackslashEscapes, []string{store(`\`)}},
		"names in quotes end": {utf8, mariaDBANSIQuotes, []string{"SET sql_mode = ''", `UPDATE t SET a = "Zq7"`}},
	} {
		d := mysqlAfterLogin(c.collation, c.status)
		var r Request
		for _, query := range c.queries {
			r = d.Request([]byte(my(0, "\x03"+query+joined)))
		}
		shown := r.Shown.Render(unchanged)
		if strings.Contains(shown, "Zq7") || !slices.Equal(r.Op.Objects, []string{"T", "V"}) {
			t.Errorf("%s: got %q with the tables %q", name, shown, r.Op.Objects)
		}
	}
	for _, query := range []string{
		"SET character_set_client = @saved; " + store(sjisBackslash),
		"SET sql_mode = 'NO_BACKSLASH_ESCAPES'; " + store(`\`),
	} {
		r := mysqlAfterLogin(utf8, 0).Request([]byte(my(0, "\x03"+query)))
		if shown := r.Shown.Render(unchanged); !strings.HasSuffix(shown, "UPDATE t SET a = '?' ..") {
			t.Errorf("%q: got %q", query, shown)
		}
	}
}

func TestClientEncodingOfPostgres(t *testing.T) {
	d := NewDecoder(Postgres)
	d.Request([]byte(pgLogin.sent))
	d.Replies([]byte(pg('S', "client_encoding\x00SJIS\x00") + pgLogin.received))
	r := d.Request([]byte(pgQuery("UPDATE t SET a = E'" + sjisBackslash + "', b = 'Zq7' FROM v")))
	if shown := r.Shown.Render(unchanged); strings.Contains(shown, "Zq7") || len(r.Op.Objects) != 2 {
		t.Errorf("got %q with the tables %q", shown, r.Op.Objects)
	}
}

func TestDoubleQuotesOfMySQL(t *testing.T) {
	const query, hidden = `SELECT "a\" FROM "t"`, `SELECT '?'t'?'`
	for name, c := range map[string]struct {
		d    Decoder
		want string
	}{
		"by default":         {mysqlAfterLogin(0, 0), hidden},
		"MariaDB's status":   {mysqlAfterLogin(0, mariaDBANSIQuotes), query},
		"the library's note": {mysqlAfterLogin(0, 0, `{"ansiQuotes": true}`), query},
	} {
		if got := c.d.Request([]byte(my(0, "\x03"+query))).Shown.Render(unchanged); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// FuzzHiddenStrings escapes a value as a client does for one character set, while the session seems to have another.
func FuzzHiddenStrings(f *testing.F) {
	f.Add(sjisBackslash, uint8(shiftJIS), uint8(asciiSafe))
	f.Add("\xbf'", uint8(asciiSafe), uint8(gbk))
	f.Fuzz(func(t *testing.T, value string, real, assumed uint8) {
		client, text := charset(real%4), "\xff"
		for rest := value; rest != ""; rest = rest[1:] {
			if client.isPair(rest) {
				text, rest = text+rest[:1], rest[1:]
			} else if rest[0] == '\\' || rest[0] == '\'' {
				text += `\`
			}
			text += rest[:1]
		}
		s := session{dialect: dialect{mysql: true, backslashes: true, charset: charset(assumed % 4)}}
		if shown := s.parse("SELECT '" + text + "', 'Zq7'").shown.Render(unchanged); strings.Contains(shown, "Zq7") {
			t.Errorf("got %q", shown)
		}
	})
}
