package search

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/outbound"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A call without a stub gets a default answer. That suits a webhook, but a program that reads the answer takes a path
// which it never takes in production, and must neither pass nor be accused for it.

// requireStubs ends the search if one worker alone fails after a default answer.
func (c *calibration) requireStubs() (r result, _ error) {
	var calls []string
	for _, o := range slices.Concat([]*outcome{c.alone}, c.otherCommands) {
		if call, ok := c.callBeforeFailure(o); ok {
			stub := outbound.ExampleStub(call.Shown)
			why := because(MissingStub, call.Shown, describeExit(o.Trace, call.Worker), stub)
			return result{unproven: why.shownBy(o)}, errStop
		}
		for _, e := range o.All() {
			if e.DefaultAnswer && !slices.Contains(calls, e.Shown) {
				calls = append(calls, e.Shown)
			}
		}
	}
	if len(calls) > 0 {
		r.omit(DefaultAnswers, strings.Join(calls[:min(len(calls), 3)], ", "))
	}
	return r, nil
}

// callBeforeFailure returns the last call with a default answer before the first failure in the run of one worker.
func (c *calibration) callBeforeFailure(o *outcome) (call *trace.Event, hasFailed bool) {
	for _, e := range o.All() {
		isError := e.Got(trace.Exception) || (e.Kind == trace.Response && e.Status >= http.StatusInternalServerError)
		switch {
		case e.DefaultAnswer:
			call = e
		case isError && call != nil && call.Worker == e.Worker:
			return call, true
		}
	}
	if call == nil {
		return nil, false
	}
	needsOthers := c.profile.Needed > 1 || o != c.alone
	return call, o.Exit(call.Worker).Status != 0 || (o.IsBroken() && !needsOthers)
}

// adviseOnDefaultAnswer returns advice for a failed run that a default answer may have caused, or "".
func adviseOnDefaultAnswer(o *outcome) string {
	i := findDefaultAnswer(o.Trace)
	if i < 0 || !lacksGuard(o) {
		return ""
	}
	const advice = " %s got the default answer. If the program reads that answer, set it with --stubs."
	return fmt.Sprintf(advice, o.Events[i].Shown)
}

// findDefaultAnswer returns a call with a default answer, or -1. It prefers a call that the invariant sees, because
// the first of all is often telemetry.
func findDefaultAnswer(t *trace.Trace) int {
	if i := t.Find(func(e *trace.Event) bool { return e.DefaultAnswer && e.Checked }); i >= 0 {
		return i
	}
	return t.Find(func(e *trace.Event) bool { return e.DefaultAnswer })
}
