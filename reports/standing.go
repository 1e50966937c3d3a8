package reports

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/judge"
)

// onlyLeaks reports whether every check has passed, but the lock has left something running.
func onlyLeaks(r judge.Run) bool { return r.Verdict == checker.Pass && len(r.Leaks) > 0 }

// reproduces reports whether a run shows a defect, and its scenario has no expectation to compare that with, like
// every scenario that a search saves. To allow a check to be unknown is no such expectation.
func reproduces(r judge.Run) bool {
	for _, want := range r.Expected {
		if want != string(checker.Unknown) {
			return false
		}
	}
	return judge.Stand(r) == judge.Surprise && (len(judge.Violated(r.Checks)) > 0 || len(r.Leaks) > 0)
}

// standingOf returns the words that follow the verdict in the report of one run.
func standingOf(r judge.Run) string {
	switch {
	case !reproduces(r):
		return judge.Stand(r).String()
	case r.Topology == "" && r.Seed == 0: // another tool has recorded the history
		return "found"
	}
	return "reproduced"
}

// grounds returns the lines below that verdict. They mention expectations only if the scenario has some.
func grounds(r judge.Run) []string {
	if !reproduces(r) {
		return mismatchReasons(r)
	}
	_, obvious := judge.Match(judge.Violated(r.Checks), nil)
	isObvious := func(m string) bool { return m == noViolationExpected || slices.Contains(obvious, m) }
	return slices.DeleteFunc(slices.Clone(mismatchReasons(r)), isObvious)
}
