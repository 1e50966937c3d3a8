package sim

import (
	_ "embed"
	"slices"
	"strings"
	"sync"
)

// idleInfo has the fields of INFO in Redis's order. Those without a value are computed.
//
//go:embed info.txt
var idleInfo string

var idleSections = sync.OnceValue(func() map[string][]string {
	sections, name := map[string][]string{}, ""
	for line := range strings.Lines(idleInfo) {
		line = strings.TrimRight(line, "\r\n")
		if title, ok := strings.CutPrefix(line, "# "); ok {
			name = title
		} else {
			sections[name] = append(sections[name], line)
		}
	}
	return sections
})

// withIdleFigures completes a section of INFO. Libraries read fields such as used_memory, and fail
// if one is missing.
func withIdleFigures(section string, computed []string) (lines []string) {
	rest := idleSections()[section]
	for _, line := range computed {
		name, _, _ := strings.Cut(line, ":")
		if i := slices.Index(rest, name); i >= 0 {
			lines = append(lines, rest[:i]...)
			rest = rest[i+1:]
		}
		lines = append(lines, line)
	}
	return slices.DeleteFunc(append(lines, rest...), func(line string) bool { return !strings.Contains(line, ":") })
}
