// Package text formats the phrases that messages and reports share.
package text

import (
	"fmt"
	"strconv"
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

// Clip shortens s to at most limit runes, the last of which is then an ellipsis. The limit must be positive.
func Clip(s string, limit int) string {
	if r := []rune(s); len(r) > limit {
		return string(r[:limit-1]) + "\u2026"
	}
	return s
}
