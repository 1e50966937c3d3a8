package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

const (
	module    = "github.com/holdfast-io/holdfast"
	lineWidth = 110
)

// short returns a package as one would type it after "go test".
func short(pkg string) string {
	if rest, ok := strings.CutPrefix(pkg, module); ok {
		return "." + rest
	}
	return pkg
}

// sections holds names of tests by heading and package.
type sections map[string]map[string][]string

func (s sections) add(heading, pkg, name string) {
	if s[heading] == nil {
		s[heading] = map[string][]string{}
	}
	if !slices.Contains(s[heading][pkg], name) {
		s[heading][pkg] = append(s[heading][pkg], name)
	}
}

func (s sections) write(w io.Writer) {
	for _, heading := range slices.Sorted(maps.Keys(s)) {
		fmt.Fprintf(w, "\n%s:\n", heading)
		for _, pkg := range slices.Sorted(maps.Keys(s[heading])) {
			line := "  " + short(pkg) + ":"
			for _, name := range slices.Sorted(slices.Values(s[heading][pkg])) {
				if len(line)+len(name) >= lineWidth {
					fmt.Fprintln(w, line)
					line = "   "
				}
				line += " " + name
			}
			fmt.Fprintln(w, line)
		}
	}
}

// summarize names the tests that did not run or failed, and reports whether the run is a
// success. final is true after the last pass, when a skip can no longer be made up for.
func (rs results) summarize(w io.Writer, final, ci bool) bool {
	omitted, failures := sections{}, sections{}
	count := map[string]int{failed: len(rs.Errors)}
	for pkg, tests := range rs.Tests {
		for name, r := range tests {
			status := r.Status
			switch {
			case status == failed:
				failures.add("FAILED", pkg, name)
			case final && ci && rs.incomplete(pkg, name):
				status = failed
				failures.add("FAILED, since no test may be skipped in CI ("+r.Message+")", pkg, name)
			case status == skipped || rs.incomplete(pkg, name):
				label := name
				if top := topLevel(name); top != name {
					label = top + "/..."
				}
				omitted.add(rs.omission(pkg, name, final), pkg, label)
			}
			count[status]++
		}
	}
	rs.writeSlowest(w)
	omitted.write(w)
	failures.write(w)
	fmt.Fprintln(w)
	for _, e := range rs.Errors {
		fmt.Fprintln(w, "FAILED:", e)
	}
	if count[passed] == 0 && count[failed] == 0 {
		fmt.Fprintln(w, "FAILED: no test ran")
	}
	fmt.Fprintf(w, "%d passed, %d failed, %d skipped\n", count[passed], count[failed], count[skipped])
	return count[failed] == 0 && count[passed] > 0
}

// omission returns the heading for a test that did not run, or not in full.
func (rs results) omission(pkg, test string, final bool) string {
	r := rs.Tests[pkg][test]
	if reason, ok := rs.declaredSkip(pkg, test); ok && r.Status == skipped {
		return "Left out on purpose (" + reason + ")"
	}
	switch {
	case final:
		return "SKIPPED, which would fail in CI (" + r.Message + ")"
	case r.Status == passed:
		return `Shortened; "make integration" runs them in full`
	}
	// A plain skip in this pass is one under -short.
	return `Left to "make integration" (` + cmp.Or(r.Attrs[needs.AttrDeferred], "slow") + ")"
}

// writeSlowest lists the candidates for needs.Slow.
func (rs results) writeSlowest(w io.Writer) {
	const most, fromSeconds = 8, 5
	type timed struct {
		name    string
		seconds float64
	}
	var all []timed
	for pkg, tests := range rs.Tests {
		for name, r := range tests {
			if name == topLevel(name) && r.Seconds >= fromSeconds {
				all = append(all, timed{short(pkg) + " " + name, r.Seconds})
			}
		}
	}
	slices.SortFunc(all, func(a, b timed) int { return cmp.Compare(b.seconds, a.seconds) })
	if len(all) > 0 {
		fmt.Fprintln(w, "\nSlowest:")
	}
	for _, t := range all[:min(most, len(all))] {
		fmt.Fprintf(w, "  %4.0fs %s\n", t.seconds, t.name)
	}
}
