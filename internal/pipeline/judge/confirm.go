package judge

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

// NeedsConfirmation reports whether a result has suspicions to confirm. A violation that the
// scenario expects stands without that.
func NeedsConfirmation(r checker.Result, expected map[string]string) bool {
	want := expected[r.Name]
	return r.Applies && r.Verdict == checker.Violation && (want == "" || want == string(checker.Pass)) &&
		slices.ContainsFunc(r.Violations, func(v checker.Found) bool { return checks.Suspicion(r.Name, v.Kind) })
}

// Narrow returns a result with only the violations in kept. The others are in its remarks.
func Narrow(r checker.Result, kept []checker.Found) checker.Result {
	r.Violations = kept
	if len(kept) == 0 {
		r.Verdict, r.Kind, r.Kinds, r.Reason = checker.Pass, "", nil, ""
		return r
	}
	r.Kinds = maps.Clone(r.Kinds)
	for _, v := range r.Remarks {
		if !slices.ContainsFunc(kept, func(k checker.Found) bool { return k.Kind == v.Kind }) {
			delete(r.Kinds, v.Kind)
		}
	}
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
	now.Leaks, now.StoodStill = stored.Leaks, stored.StoodStill
	now.Checks = slices.Clone(now.Checks)
	for i, r := range now.Checks {
		if old, ok := resultOf(stored, r.Name); ok && len(r.Violations) > 0 {
			now.Checks[i] = recallResult(r, old, NeedsConfirmation(r, now.Expected))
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

func recallResult(r, old checker.Result, needsConfirmation bool) checker.Result {
	var kept []checker.Found
	for _, v := range r.Violations {
		same := func(o checker.Found) bool {
			return o.Kind == v.Kind && slices.Equal(o.Ops, v.Ops)
		}
		if needsConfirmation && slices.ContainsFunc(old.Remarks, same) {
			r.Remarks = append(r.Remarks, v)
			continue
		}
		if i := slices.IndexFunc(old.Violations, same); i >= 0 {
			v = recallViolation(v, old.Violations[i])
		}
		kept = append(kept, v)
	}
	r = Narrow(r, kept)
	if len(kept) == 0 { // the stored verdict is unknown if the suspicions could not be tested
		r.Verdict, r.Reason = old.Verdict, old.Reason
	}
	return r
}

func recallViolation(v, old checker.Found) checker.Found {
	v.Shown, v.Calls, v.Schedule = old.Shown, old.Calls, old.Schedule
	if strings.HasPrefix(old.Summary, v.Summary) { // confirmation may have added a note
		v.Summary = old.Summary
	}
	// These depend on the [Setup], which is unknown without the lock. Early releases stored none.
	if old.Severity != "" {
		v.Severity, v.Exemption, v.Title, v.Fix = old.Severity, old.Exemption, old.Title, old.Fix
	}
	return v
}
