package wire

import (
	"regexp"
	"strings"
	"testing"
)

var replacement = regexp.MustCompile(
	`(?s)CAST\(CASE WHEN current_setting\('+holdfast.clock'+, true\) <> '+ ` +
		`THEN \(current_setting\('+holdfast.clock'+, true\)::timestamptz\[\]\)\[\d\]::\w+(?:\([^)]*\))? ` +
		`ELSE (.*?) END AS \w+(?:\([^)]*\))?\)`)

// clockStatements have each part that must be replaced in braces.
var clockStatements = []string{
	"SELECT {now()}, {NOW ( )}, {pg_catalog.now()}, {\"now\"()}, {CURRENT_TIMESTAMP(3)} - {localtime}",
	"SELECT extract(epoch FROM {statement_timestamp()}) WHERE day = {current_date}",
	"SELECT 'now()', \"current_date\", $$now()$$, t.current_date, 1 AS current_time, my.now(), now, now(1) -- now()",
	"CREATE TABLE t (at timestamptz DEFAULT {now()} NOT NULL)",
	"CREATE FUNCTION f() RETURNS void AS $body$ SELECT {now()}, 'now()' $body$ LANGUAGE sql",
	"DO $$ BEGIN PERFORM {now()}; END $$; DO LANGUAGE plpgsql $$ BEGIN PERFORM {now()}; END $$",
	`SELECT '\', {now()}, E'\', now()'`,
	"DO $$ now()",
	"CREATE MATERIALIZED VIEW v AS SELECT now(); SELECT {now()}",
	"CREATE FUNCTION now() RETURNS int AS 'SELECT ''1'''; COPY t TO STDOUT NULL AS $$now()$$",
}

var braces = regexp.MustCompile(`[{}]`)

func TestReplaceClock(t *testing.T) {
	for _, want := range clockStatements {
		replaced := replaceClock(braces.ReplaceAllString(want, ""), false).SQL
		if got := replacement.ReplaceAllString(replaced, "{$1}"); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
		if got := RestoreClock(replaced); got != braces.ReplaceAllString(want, "") {
			t.Errorf("restored %s\nfrom     %s", got, want)
		}
	}
	const escaped = `SELECT 'it\'s now()'`
	if got := replaceClock(escaped, true).SQL; got != escaped {
		t.Errorf("a string was changed: %s", got)
	}
}

func TestReplaceClockInSingleQuotes(t *testing.T) {
	want := "DO '" + strings.ReplaceAll(replaceClock("SELECT now(), 'a'", false).SQL, "'", "''") + "'"
	if got := replaceClock("DO 'SELECT now(), ''a'''", false).SQL; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestReplaceClockNamesWhatRemains(t *testing.T) {
	for sql, want := range map[string]string{
		"SELECT age(born)":                                                 "age()",
		"SELECT ' Today 10:00'::timestamp":                                 "a string such as 'now'",
		"DO $$ BEGIN EXECUTE 'SELECT now()'; END $$":                       "the clock in a string",
		"DO E'SELECT now()'":                                               "the clock in a string",
		"RESET ALL; SELECT now()":                                          "the clock after RESET ALL",
		"SELECT xact_start FROM pg_stat_activity":                          "pg_stat_activity",
		"SELECT now(), 'call now() or never', age /* age(s) */; RESET ALL": "",
	} {
		if got := replaceClock(sql, false).Remaining; got != want {
			t.Errorf("%s: got %q, want %q", sql, got, want)
		}
	}
}

func TestRealClockIn(t *testing.T) {
	replaced := replaceClock("SELECT now()", false).SQL
	for definition, want := range map[string]bool{
		"now()":                     true,
		replaced + ", CURRENT_DATE": true,
		replaced:                    false,
		"snow()":                    false,
	} {
		if got, _ := RealClockIn(definition); got != want {
			t.Errorf("%s: got %v", definition, got)
		}
	}
}

// FuzzReplaceClock verifies that a statement only gets additions around its uses of the clock.
func FuzzReplaceClock(f *testing.F) {
	for _, sql := range clockStatements {
		f.Add(braces.ReplaceAllString(sql, ""), false)
	}
	f.Fuzz(func(t *testing.T, sql string, backslashes bool) {
		got := replacement.ReplaceAllString(replaceClock(sql, backslashes).SQL, "$1")
		if got != sql && !replacement.MatchString(sql) {
			t.Errorf("got %q without the additions", got)
		}
	})
}
