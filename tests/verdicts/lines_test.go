package verdicts

import (
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/history"
)

// inBackground is the call of a stack that begins in a goroutine of the lock.
const inBackground = "background"

// callOf returns the call in which a stack begins.
func callOf(stack []string) string {
	outermost := stack[len(stack)-1]
	for method, call := range map[string]string{
		".Acquire": history.Acquire, ".AcquireRead": history.Acquire, ".AcquireWrite": history.Acquire,
		".Extend": history.Extend, ".Release": history.Release,
	} {
		if strings.HasSuffix(outermost, method) {
			return call
		}
	}
	return inBackground
}

var inRenewal = []string{history.Extend, inBackground}

// callsAtFault has the calls that can be at fault for a label, a check or a kind. None means that no line is right.
var callsAtFault = map[string][]string{
	"acquire at": {history.Acquire}, "extend at": {history.Extend}, "release at": {history.Release},
	"renewal at": inRenewal, checks.Continuity: inRenewal, checker.NoNotice: inRenewal, checker.LateNotice: inRenewal,
	checker.FalseNotice: {history.Release}, checks.Updates: nil,
}

// checkSourceLines verifies that each line of a run is in a call that can have gone wrong. The lock must send the
// commands of a call from the caller's goroutine.
func checkSourceLines(t *testing.T, run judge.Run) {
	t.Helper()
	if strings.HasSuffix(run.Lock, "+parallel") {
		return
	}
	for _, r := range run.Checks {
		for _, v := range r.Violations {
			if v.Source == nil || len(v.Source.Calls) == 0 {
				continue
			}
			for _, about := range []string{v.Source.Label, r.Name, v.Kind} {
				if calls, ok := callsAtFault[about]; ok && !slices.Contains(calls, callOf(v.Source.Calls)) {
					t.Errorf("%s: the line of %s is not in %q: %+v", run.Repeat, v.Kind, calls, *v.Source)
				}
			}
		}
	}
}
