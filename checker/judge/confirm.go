package judge

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/core/history"
)

// Confirmation tests the violations that the checks of a run only suspect.
type Confirmation func(Run, *history.History) Run

// Unconfirmed is the [Confirmation] that tests nothing, so that every suspicion stays a violation.
// It is for callers that cannot start further runs, or read only what the clients saw.
func Unconfirmed(run Run, _ *history.History) Run { return run }

// NeedsConfirmation reports whether a result has suspicions to confirm. A violation that the
// scenario expects stands without that.
func NeedsConfirmation(r checker.Result, expected map[string]string) bool {
	want := expected[r.Name]
	return r.Applies && r.Verdict == checker.Violation && (want == "" || want == string(checker.Pass)) &&
		slices.ContainsFunc(r.Violations, func(v checker.Found) bool { return checks.Suspicion(r.Name, v.Kind) })
}

// Evidence returns what shows that a suspected violation does harm, or nil.
type Evidence func(checker.Found) *checker.Shown

// Confirm decides the suspicions of a result that were tested by replay. One with evidence stays
// a violation, and any other becomes a remark. A result without further violations passes.
func Confirm(r checker.Result, evidence Evidence) checker.Result {
	var kept []checker.Found
	for _, v := range r.Violations {
		if checks.Suspicion(r.Name, v.Kind) {
			v.Shown = evidence(v)
			if v.Shown == nil {
				r.Remarks = append(r.Remarks, v)
				continue
			}
		}
		kept = append(kept, v)
	}
	return narrow(r, kept)
}

// ConfirmWithoutReplay is [Confirm] for a run that cannot be replayed, in which a lack of evidence
// dismisses nothing: a result with only unconfirmed suspicions is unknown. why ends its reason.
func ConfirmWithoutReplay(r checker.Result, evidence Evidence, why string) checker.Result {
	first := len(r.Remarks)
	r = Confirm(r, evidence)
	if len(r.Violations) == 0 {
		r.Verdict = checker.Unknown
		r.Reason = fmt.Sprintf("suspected: %s No caller was harmed by it, %s.", r.Remarks[first].Summary, why)
	}
	return r
}

// Reopen withdraws the passes that [Confirm] gave a run whose experiments failed, since its remarks
// may be bugs. It reports whether there are any.
func Reopen(run Run) (_ Run, suspected bool) {
	run.Checks = slices.Clone(run.Checks)
	for i, r := range run.Checks {
		if len(r.Remarks) == 0 {
			continue
		}
		suspected = true
		if r.Verdict == checker.Pass {
			run.Checks[i].Verdict, run.Checks[i].Reason = checker.Unknown, "suspected: "+r.Remarks[0].Summary
		}
	}
	return run, suspected
}

// narrow returns a result with only the violations in kept. The others are in its remarks.
func narrow(r checker.Result, kept []checker.Found) checker.Result {
	r.Violations = kept
	if len(kept) == 0 {
		r.Verdict, r.Kind, r.Kinds, r.Reason = checker.Pass, "", nil, ""
		return r
	}
	r.Kinds = maps.Clone(r.Kinds)
	maps.DeleteFunc(r.Kinds, func(kind string, _ int) bool {
		isKind := func(v checker.Found) bool { return v.Kind == kind }
		return slices.ContainsFunc(r.Remarks, isKind) && !slices.ContainsFunc(kept, isKind)
	})
	// A check lists its kinds gravest first.
	if !slices.ContainsFunc(kept, func(v checker.Found) bool { return v.Kind == r.Kind }) {
		r.Kind = slices.MinFunc(kept, func(v, w checker.Found) int {
			of := checks.Of(r.Name).Kinds
			return cmp.Compare(slices.Index(of, v.Kind), slices.Index(of, w.Kind))
		}).Kind
	}
	return r
}

// Recall completes a run whose history was checked again with what only the original run could
// know: its expectations, how it ended, and the results of its confirmation runs. The verdict of
// another history is ignored.
func Recall(now, stored Run) Run {
	if now.HistorySHA256 != stored.HistorySHA256 {
		return now
	}
	now.About, now.Expected = stored.About, stored.Expected
	now.Error, now.Failure = cmp.Or(stored.Error, now.Error), stored.Failure
	now.Triggers, now.Refusal = stored.Triggers, stored.Refusal
	now.Leaks, now.StoodStill, now.Processes = stored.Leaks, stored.StoodStill, stored.Processes
	now.Checks = slices.Clone(now.Checks)
	for i, r := range now.Checks {
		if old, ok := resultOf(stored, r.Name); ok && len(r.Violations) > 0 {
			now.Checks[i] = recallResult(now, r, old)
		}
	}
	conduct, misbehaved := resultOf(stored, checks.Conduct)
	if _, known := resultOf(now, checks.Conduct); misbehaved && !known {
		now.Checks = slices.Insert(now.Checks, 0, conduct)
	}
	return Conclude(now)
}

func resultOf(run Run, check string) (checker.Result, bool) {
	i := slices.IndexFunc(run.Checks, func(r checker.Result) bool { return r.Name == check })
	if i < 0 {
		return checker.Result{}, false
	}
	return run.Checks[i], true
}

// recallResult applies a stored result to the same one, checked again. A violation that the stored result does not
// list shares the decision about the last one of its group.
func recallResult(now Run, r, old checker.Result) checker.Result {
	needsConfirmation := NeedsConfirmation(r, now.Expected)
	remarks, violations := byIdentity(old.Remarks), byIdentity(old.Violations)
	isDismissed := map[group]bool{}
	var kept []checker.Found
	for _, v := range r.Violations {
		g := now.groupOf(&v)
		if _, ok := remarks[identity(v)]; ok && needsConfirmation {
			isDismissed[g] = true
		} else if stored, ok := violations[identity(v)]; ok {
			isDismissed[g], v = false, recallViolation(v, stored)
		}
		if isDismissed[g] {
			r.Remarks = append(r.Remarks, v)
		} else {
			kept = append(kept, v)
		}
	}
	r = narrow(r, kept)
	if len(kept) == 0 { // the stored verdict is unknown if the suspicions could not be tested
		r.Verdict, r.Reason = old.Verdict, old.Reason
	}
	return r
}

func identity(v checker.Found) string { return fmt.Sprint(v.Kind, v.Ops) }

func byIdentity(all []checker.Found) map[string]checker.Found {
	index := map[string]checker.Found{}
	for _, v := range slices.Backward(all) {
		index[identity(v)] = v
	}
	return index
}

func recallViolation(v, old checker.Found) checker.Found {
	v.Shown, v.Calls, v.Source, v.Schedule = old.Shown, old.Calls, old.Source, old.Schedule
	if strings.HasPrefix(old.Summary, v.Summary) { // confirmation may have added a note
		v.Summary = old.Summary
	}
	// These depend on the [Setup], which is unknown without the lock. Early releases stored none.
	if old.Severity != "" {
		if old.Exemption != v.Exemption {
			v.Because = old.Because
		}
		v.Severity, v.Exemption, v.Title, v.Fix = old.Severity, old.Exemption, old.Title, old.Fix
		v.Steps, v.FormerTitle = old.Steps, old.FormerTitle
	}
	return v
}
