package checker

import (
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
)

// traceNeeds lists what each check requires of the server trace.
var traceNeeds = map[string]struct {
	// without is what cannot be known without a trace; empty if the check runs anyway.
	without string
	// alone requires keys with one holder at a time; tokens requires keys with an owner.
	alone, tokens bool
}{
	checks.Lease:      {tokens: true},
	checks.Continuity: {tokens: true},
	checks.Ownership:  {"changes cannot be attributed to clients", true, true},
	checks.Validity:   {"the server's expiry is not known", false, true},
	checks.TTL:        {"no TTL was seen", true, true},
	checks.Orphans:    {"leftover keys cannot be detected", true, true},
	checks.Answers:    {"results cannot be compared with the server's state", true, true},
	checks.Renewal:    {"renewals cannot be observed", true, false},
	checks.Load:       {"no command was counted", false, false},
}

// unreadable returns the reason why a check cannot use the server trace, or "".
func (f evidence) unreadable(check string) string {
	need := traceNeeds[check]
	if why := f.Untraced(); why != "" && need.without != "" {
		return why + ", so " + need.without
	}
	if need.alone && f.Permits() > 0 {
		return "the lock has several holders at once, and its keys do not identify them"
	}
	return ""
}

// judged returns the initial result of a check that examined n keys or commands. If n is 0, the
// verdict is unknown and none is the reason.
func (f evidence) judged(n int, none string, figures map[string]float64) Result {
	switch {
	case n > 0:
		return Result{Verdict: Pass, Applies: true, Figures: figures}
	case f.SharedByReaders():
		return Result{Verdict: Unknown, Reason: facts.ReadersTogether, Figures: figures}
	}
	return Result{Verdict: Unknown, Applies: true, Reason: none, Figures: figures}
}
