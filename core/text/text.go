// Package text formats the phrases that messages and reports share.
package text

import (
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// Count returns n and a noun with a regular plural: "1 run", "2 runs".
func Count(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return strconv.Itoa(n) + " " + noun
}

// Nodes returns the size of a cluster: "one node", "5 nodes".
func Nodes(n int) string {
	if n == 1 {
		return "one node"
	}
	return Count(n, "node")
}

// Times returns a suffix such as " (3 times)", or "" if n is less than 2.
func Times(n int) string {
	if n < 2 {
		return ""
	}
	return fmt.Sprintf(" (%d times)", n)
}

// Duration returns d as a person writes it: "5m" and "24h", not "5m0s" and "24h0m0s".
func Duration(d time.Duration) string {
	s := d.String()
	if strings.HasSuffix(s, "m0s") {
		s = strings.TrimSuffix(s, "0s")
	}
	if strings.HasSuffix(s, "h0m") {
		s = strings.TrimSuffix(s, "0m")
	}
	return s
}

// Clip shortens s to at most limit runes, the last of which is then an ellipsis. The limit must be positive.
func Clip(s string, limit int) string { return ClipWith(s, limit, "\u2026") }

// ClipWith is like [Clip] with another ellipsis, which must not be longer than the limit.
func ClipWith(s string, limit int, ellipsis string) string {
	if utf8.RuneCountInString(s) <= limit {
		return s
	}
	return fmt.Sprintf("%.*s%s", limit-utf8.RuneCountInString(ellipsis), s, ellipsis)
}
