package wire

import (
	"encoding/binary"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// describeMoments shows each time as its distance from the epoch or from the database's clock, and a cutoff with "<".
func describeMoments(r Request) string {
	var all []string
	for _, m := range r.Moments {
		text := fmt.Sprint("now ", m.Offset)
		if !m.UsesDatabaseClock() {
			text = fmt.Sprint(time.UnixMilli(m.Time).Sub(trace.Epoch) + m.Offset)
		}
		if m.IsCutoff {
			text = "<" + text
		}
		all = append(all, text)
	}
	return strings.Join(all, ", ")
}

// momentsInText has the assignments and conditions of an UPDATE.
var momentsInText = map[string]string{
	"a = now() + interval '30 seconds' WHERE a <= now()":             "now 30s, <now 0s",
	"a = CURRENT_TIMESTAMP + '1 min 30 s'::interval":                 "now 1m30s",
	"a = (now() AT TIME ZONE 'utc') + 2 * interval '1 hour'":         "now 2h0m0s",
	"a = clock_timestamp() + make_interval(mins => 5)":               "now 5m0s",
	"a = now() + (30 || ' seconds')::interval":                       "now 30s",
	"a = extract(epoch FROM now()) + 30":                             "now 30s",
	"a = NOW(3) + INTERVAL 30 SECOND":                                "now 30s",
	"a = TIMESTAMPADD(MICROSECOND, 30000000, UTC_TIMESTAMP(3))":      "now 30s",
	"a = now() + timeout * interval '1 second'":                      "now 0s",
	"a = 1 WHERE a < now() - interval '00:00:30'":                    "<now -30s",
	"a = 1 WHERE a < (now() - interval 'PT30S')":                     "<now -30s",
	"a = 1 WHERE now() - interval '30 seconds' > a":                  "<now -30s",
	"a = 1 WHERE a + interval '30 seconds' < now()":                  "<now -30s",
	"a = 1 WHERE now() - a > interval '30 seconds'":                  "<now -30s",
	"a = 1 WHERE a < DATE_SUB(NOW(), INTERVAL 30 SECOND)":            "<now -30s",
	"a = 1 WHERE a < TIMESTAMPADD(SECOND, -30, NOW())":               "<now -30s",
	"a = 1 WHERE a > now() - interval '30 seconds'":                  "now -30s",
	"a = 1 WHERE a <> now()":                                         "now 0s",
	"a = '2026-01-01 00:00:30.5' WHERE a < '2026-01-01T01:00:01+01'": "30.5s, <1s",
	"a = 1767225630, b = 1767225640000, c = 1767225650.25":           "30s, 40s, 50.25s",
	"a = 1767225630000::bigint + 1000, b = 1767225640 + 2":           "31s, 42s",
	"a = '1999-01-01 00:00:30', b = 1234567890, c = 7":               "",
}

func TestMomentsInText(t *testing.T) {
	for text, want := range momentsInText {
		if got := describeMoments(lastRequest(Postgres, "UPDATE t SET "+text)); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func bigEndian64(n int64) string { return string(binary.BigEndian.AppendUint64(nil, uint64(n))) }

// bindOne returns the request that executes a statement with one parameter in a format.
func bindOne(statement string, format byte, value string) Request {
	d := NewDecoder(Postgres)
	d.Request([]byte("\x00\x00\x00\x09\x00\x03\x00\x00\x00"))
	size := string(binary.BigEndian.AppendUint32(nil, uint32(len(value))))
	bind := "\x00\x00" + "\x00\x01\x00" + string(rune(format)) + "\x00\x01" + size + value + "\x00\x00"
	return d.Request([]byte(pgParse("", statement) + pg('B', bind) + pg('E', "\x00") + pg('S', "")))
}

func TestMomentsInParameters(t *testing.T) {
	const text, binary = 0, 1
	since2000 := trace.Epoch.Sub(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)) + 30*time.Second
	for _, c := range []struct {
		expression  string
		format      byte
		value, want string
	}{
		{"$1", text, "2026-01-01T00:00:30.000+00:00", "30s"},
		{"$1::timestamptz", binary, bigEndian64(since2000.Microseconds()), "30s"},
		{"$1", binary, bigEndian64(1767225630000), "30s"},
		{"$1", binary, bigEndian64(int64(math.Float64bits(1767225630.5))), "30.5s"},
		{"$1", binary, bigEndian64(1767225630)[4:], "30s"},
		{"$1", binary, bigEndian64(7), ""},
		{"now() + $1", binary, bigEndian64(30e6) + bigEndian64(0), "now 30s"},
		{"now() + make_interval(secs => $1)", binary, "\x00\x1e", "now 30s"},
		{"now() + $1::interval", text, "0:00:30", "now 30s"},
	} {
		if got := describeMoments(bindOne("UPDATE t SET a = "+c.expression, c.format, c.value)); got != c.want {
			t.Errorf("%s with %q: got %q, want %q", c.expression, c.value, got, c.want)
		}
	}
}

func TestMomentsInParametersOfMySQL(t *testing.T) {
	d := NewDecoder(MySQL)
	for _, turn := range myLogin(0) {
		d.Request([]byte(turn.sent))
		d.Replies([]byte(turn.received))
	}
	d.Request([]byte(my(0, "\x16UPDATE t SET a = ?, b = ? WHERE a < ?")))
	const execute = "\x17\xff\xff\xff\xff\x00\x01\x00\x00\x00" + "\x02" // the second value is NULL
	const values = "\x07\xea\x07\x01\x01\x00\x00\x1e" + "\x01\xb9\x55\x69"
	for _, kinds := range []string{"\x01\x0c\x00\x06\x00\x03\x00", "\x00"} { // only the first execution has the types
		if got := describeMoments(d.Request([]byte(my(0, execute+kinds+values)))); got != "30s, <1s" {
			t.Errorf("with the types %q: got %q", kinds, got)
		}
	}
}

func FuzzMoments(f *testing.F) {
	for text := range momentsInText {
		f.Add(text+" AND b < $1", "30 seconds", byte(0))
	}
	f.Fuzz(func(t *testing.T, text, value string, format byte) {
		r := bindOne("UPDATE t SET "+strings.ReplaceAll(text, "\x00", ""), format%2, value)
		for _, m := range r.Moments {
			if !m.UsesDatabaseClock() && time.UnixMilli(m.Time).Sub(trace.Epoch).Abs() > maxDistance+time.Second {
				t.Errorf("%v is far from the epoch", m)
			}
		}
	})
}
