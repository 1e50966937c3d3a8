// Package format has the small text helpers that the stages of the application tester share.
package format

import (
	"regexp"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/core/text"
)

// RequestLength is the length to which a report shortens a request, a line or a key.
const RequestLength = 64

// Seconds returns a duration with no more precision than a reader needs.
func Seconds(d time.Duration) string {
	if d >= time.Second {
		d = d.Round(100 * time.Millisecond)
	}
	return d.Round(time.Millisecond).String()
}

// zeroUnits matches the end of a duration such as 24h0m0s.
var zeroUnits = regexp.MustCompile(`([hm])(0[ms])+$`)

// Approximately returns a duration as people write it, such as 30s, 5m or 24h.
func Approximately(d time.Duration) string {
	if d >= time.Minute {
		d = d.Round(time.Second)
	}
	return zeroUnits.ReplaceAllString(Seconds(d), "$1")
}

// OneLine joins lines, because a report prints only the first line of a reason.
func OneLine(text string) string { return strings.ReplaceAll(text, "\n", " | ") }

// OnServer labels a request or a key with its server, unless that is the default server.
func OnServer(server, text string) string {
	if server == "" {
		return text
	}
	return "[" + server + "] " + text
}

// randomToken matches a random token. Its group is long enough to tell tokens apart.
var randomToken = regexp.MustCompile(`\b([0-9a-f]{6})[0-9a-f-]{18,}\b`)

// Tokens returns the random tokens in a text.
func Tokens(text string) []string { return randomToken.FindAllString(text, -1) }

// ShortenTokens keeps only the beginning of each random token.
func ShortenTokens(text string) string { return randomToken.ReplaceAllString(text, "$1..") }

// Shorten shortens the tokens in s, and then cuts s to a length.
func Shorten(s string, length int) string {
	return text.ClipWith(ShortenTokens(s), length, "..")
}
