package main

import (
	"maps"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// The statuses are the actions of go test -json.
const (
	passed  = "pass"
	failed  = "fail"
	skipped = "skip"
)

type result struct {
	Status  string
	Seconds float64
	Message string // of a skip
	Attrs   map[string]string
}

type results struct {
	Tests  map[string]map[string]*result // by package, then by name; subtests included
	Errors []string                      // failures that belong to no test
}

func (rs results) of(pkg, test string) *result {
	if rs.Tests[pkg] == nil {
		rs.Tests[pkg] = map[string]*result{}
	}
	if rs.Tests[pkg][test] == nil {
		rs.Tests[pkg][test] = &result{Attrs: map[string]string{}}
	}
	return rs.Tests[pkg][test]
}

func (rs results) hasFailure(pkg string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(rs.Tests[pkg])), func(r *result) bool { return r.Status == failed })
}

// merge adds a later pass. A failure is final, and a skip does not undo an earlier pass.
func (rs *results) merge(later results) {
	rs.Errors = append(rs.Errors, later.Errors...)
	for pkg, tests := range later.Tests {
		// A test that ran again may have other subtests than it had with -short.
		maps.DeleteFunc(rs.Tests[pkg], func(name string, was *result) bool {
			top := tests[topLevel(name)]
			return was.Status == skipped && top != nil && top.Status != skipped
		})
		for name, now := range tests {
			was := rs.of(pkg, name)
			if was.Status != failed && (was.Status != passed || now.Status != skipped) {
				*was = *now
			} else if reason, ok := now.Attrs[needs.AttrDeferred]; ok {
				was.Attrs[needs.AttrDeferred] = reason // it may have passed with subtests still to run
			}
		}
	}
}

// declaredSkip returns the reason why a skipped test need not run in CI, if there is one.
func (rs results) declaredSkip(pkg, test string) (reason string, ok bool) {
	attrs := rs.Tests[pkg][test].Attrs
	if reason, ok := attrs[needs.AttrDeselected]; ok {
		return reason, true
	}
	if _, deferred := attrs[needs.AttrDeferred]; deferred {
		return "", false
	}
	for i := strings.LastIndex(test, "/"); i >= 0; i = strings.LastIndex(test, "/") {
		test = test[:i]
		if parent := rs.Tests[pkg][test]; parent != nil {
			if reason, ok := parent.Attrs[needs.AttrSkipsAllowed]; ok {
				return reason, true
			}
		}
	}
	return "", false
}

// incomplete reports whether a test has work left for a later pass.
func (rs results) incomplete(pkg, test string) bool {
	r := rs.Tests[pkg][test]
	if r.Status == skipped {
		_, declared := rs.declaredSkip(pkg, test)
		return !declared
	}
	_, shortened := r.Attrs[needs.AttrShortened]
	return shortened && r.Status == passed
}

// progress returns the top-level tests that need no further pass, and whether others do.
func (rs results) progress(pkg string) (done []string, pending bool) {
	open := map[string]bool{}
	for name := range rs.Tests[pkg] {
		top := topLevel(name)
		open[top] = open[top] || rs.incomplete(pkg, name)
	}
	for _, top := range slices.Sorted(maps.Keys(open)) {
		if open[top] {
			pending = true
		} else {
			done = append(done, top)
		}
	}
	return done, pending
}

// waitsForIdleMachine reports whether a test of pkg was put off by [needs.Alone].
func (rs results) waitsForIdleMachine(pkg string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(rs.Tests[pkg])), func(r *result) bool {
		return r.Attrs[needs.AttrDeferred] == needs.IdleMachine
	})
}

func topLevel(test string) string {
	top, _, _ := strings.Cut(test, "/")
	return top
}
