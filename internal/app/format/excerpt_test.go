package format

import (
	"strings"
	"testing"
)

func TestExcerpt(t *testing.T) {
	for output, want := range map[string]string{
		"starting|it went wrong":                           "starting|it went wrong",
		"starting|KeyError: 7|  at main|ValueError: x|bye": "KeyError: 7|ValueError: x",
		"starting|CheckError: some issues:||E402|E404":     "CheckError: some issues:|E402|E404",
		"CheckError: some issues:|E402|KeyError: 7":        "CheckError: some issues:|KeyError: 7",
		"no seat|sql: CREATE TABLE a|sql: DROP INDEX b":    "no seat|sql: DROP INDEX b",
		"SQLError: in CREATE TABLE a|sql: DROP INDEX b":    "SQLError: in CREATE TABLE a",
	} {
		if got := strings.ReplaceAll(Excerpt(strings.Split(output, "|")), "\n", "|"); got != want {
			t.Errorf("%q: got %q, want %q", output, got, want)
		}
	}
}
