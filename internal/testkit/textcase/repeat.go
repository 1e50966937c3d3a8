package textcase

import (
	"fmt"
	"regexp"
	"strings"
)

// Expand writes out each step that recurs, such as "1..299/0.4 w1 LLEN queue -> 0".
func Expand(text string) string { return repeatedStep.ReplaceAllStringFunc(text, repeat) }

var repeatedStep = regexp.MustCompile(`(?m)^(\d+(?:\.\d+)?)\.\.(\d+(?:\.\d+)?)/([\d.]+) (.*)$`)

// repeat writes out a line that matches [repeatedStep].
func repeat(line string) string {
	parts := repeatedStep.FindStringSubmatch(line)
	var from, to, interval float64
	_, _ = fmt.Sscan(strings.Join(parts[1:4], " "), &from, &to, &interval) // the pattern allows only numbers
	var lines []string
	for at := from; at <= to; at += interval {
		lines = append(lines, fmt.Sprintf("%.3f %s", at, parts[4]))
	}
	return strings.Join(lines, "\n")
}
