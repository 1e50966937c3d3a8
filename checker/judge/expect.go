package judge

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

// Violated returns the results that have a violation, gravest check first.
func Violated(results []checker.Result) []checker.Result {
	var bad []checker.Result
	for _, r := range results {
		if r.Applies && r.Verdict == checker.Violation {
			bad = append(bad, r)
		}
	}
	slices.SortStableFunc(bad, func(a, b checker.Result) int {
		return cmp.Compare(checks.Of(a.Name).Gravity, checks.Of(b.Name).Gravity)
	})
	return bad
}

// KindOf returns the gravest kind of a violated check, or the check's name if it has no kinds.
func KindOf(r checker.Result) string {
	if r.Kind != "" {
		return r.Kind
	}
	for _, v := range r.Violations {
		if v.Kind != "" {
			return v.Kind
		}
	}
	return r.Name
}

// NameOf returns "check: kind" for a violated check.
func NameOf(r checker.Result) string { return checks.Name(r.Name, KindOf(r)) }

// Outcome returns the kind of the gravest violation, or the verdict if there is none.
func Outcome(results []checker.Result, verdict checker.Verdict) string {
	if bad := Violated(results); verdict == checker.Violation && len(bad) > 0 {
		return KindOf(bad[0])
	}
	return string(verdict)
}

// mismatch is an expectation that was not met.
type mismatch struct {
	text string
	// definite is true if the check reached a verdict, and false if it was inconclusive.
	definite bool
	// unexpected is true if that verdict is a violation.
	unexpected bool
	// result has no name if the check did not run.
	result checker.Result
}

// Match compares results with a scenario's expectations. A named check must have the expected
// verdict or kind, where "violation" matches any kind. Any other check must pass if it applies.
func Match(results []checker.Result, expected map[string]string) (matched bool, mismatches []string) {
	for _, m := range compare(results, expected) {
		mismatches = append(mismatches, m.text)
	}
	return len(mismatches) == 0, mismatches
}

func compare(results []checker.Result, expected map[string]string) []mismatch {
	// A pass means nothing in a run that did not exercise its scenario.
	covered := !slices.ContainsFunc(results, func(r checker.Result) bool {
		return r.Applies && r.Name == checks.Coverage && r.Verdict != checker.Pass
	})
	var out []mismatch
	judged := map[string]bool{}
	for _, r := range results {
		judged[r.Name] = true
		want, named := expected[r.Name]
		if !named && !r.Applies || met(r, cmp.Or(want, string(checker.Pass))) {
			continue
		}
		violated, text := r.Verdict == checker.Violation, describe(r)
		if named || violated {
			text = fmt.Sprintf("expected %s, got %s", cmp.Or(checks.DisplayName(want), "no violation"), text)
		}
		out = append(out, mismatch{
			text: r.Name + ": " + text, definite: violated || r.Verdict == checker.Pass && covered, unexpected: violated, result: r,
		})
	}
	for _, name := range slices.Sorted(maps.Keys(expected)) {
		if !judged[name] {
			out = append(out, mismatch{text: fmt.Sprintf("%s: expected %s, but the check was not run", name, expected[name])})
		}
	}
	return out
}

// anyVerdict is the expectation that a check is conclusive if it applies.
const anyVerdict = "any"

// Met reports whether the scenario has an expectation for the check, and the result meets it.
func Met(r checker.Result, expected map[string]string) bool {
	want, named := expected[r.Name]
	return named && met(r, want)
}

func met(r checker.Result, want string) bool {
	switch {
	case want == anyVerdict:
		return r.Verdict == checker.Pass || r.Verdict == checker.Violation || !r.Applies
	case r.Verdict != checker.Violation:
		return want == string(r.Verdict)
	}
	return want == string(checker.Violation) || want == KindOf(r)
}

// describe returns a check's kind of violation, or its verdict with the reason.
func describe(r checker.Result) string {
	if r.Verdict == checker.Violation {
		return checks.DisplayName(KindOf(r))
	}
	verdict := string(r.Verdict)
	if !r.Applies {
		verdict = "does not apply"
	}
	if r.Reason == "" {
		return verdict
	}
	return verdict + " (" + FirstLine(r.Reason) + ")"
}

// Standing is how a run compares with its expectations.
type Standing int

// The standings, best first. A surprise ranks below a failed run because it is a finding
// about the lock whatever else went wrong.
const (
	AsExpected Standing = iota
	Undecided           // a check was inconclusive
	Failed              // the harness or a check failed
	Surprise            // a check reached a verdict other than the expected one
)

// String returns the standing as reports print it.
func (s Standing) String() string {
	switch s {
	case AsExpected:
		return "as expected"
	case Undecided:
		return "NOTHING PROVEN"
	case Failed:
		return "RUN FAILED"
	}
	return "NOT AS EXPECTED"
}

// Stand returns how a run compares with its expectations. It follows [Match], except that:
//
//   - In a failed run, a missing violation is attributed to the failure, while an unexpected
//     violation was seen before the failure and is still a surprise.
//   - A pass without the required coverage is undecided.
//   - A run that is marked as not matching for a reason outside its checks is a surprise.
//   - A run with random faults is a surprise only if it shows a bug.
func Stand(r Run) Standing { return strictStanding(withoutRandomLimits(r)) }

// strictStanding is [Stand] for a suite, which has a threshold of its own.
func strictStanding(r Run) Standing {
	found := compare(r.Checks, r.Expected)
	switch {
	case !r.Matched && slices.ContainsFunc(found, func(m mismatch) bool { return m.unexpected }):
		return Surprise
	case r.failed():
		return Failed
	case r.Matched:
		return AsExpected
	case slices.ContainsFunc(found, func(m mismatch) bool { return m.definite }):
		return Surprise
	case len(found) > 0 || r.Verdict == checker.Unknown:
		return Undecided
	}
	return Surprise
}

// FirstLine returns s up to its first newline.
func FirstLine(s string) string {
	line, _, _ := strings.Cut(s, "\n")
	return line
}

// WhyFailed shortens an error to one line. If the first line only introduces the output of a
// process, the last line of that output is appended, because it usually has the cause.
func WhyFailed(err string) string {
	first, rest, _ := strings.Cut(strings.TrimSpace(err), "\n")
	if strings.HasSuffix(first, ":") {
		last := rest[strings.LastIndexByte(rest, '\n')+1:]
		if endOfTrace.MatchString(last) {
			last = cmp.Or(startOfTrace.FindString(rest), last)
		}
		first += " " + strings.TrimSpace(last)
	}
	return first
}

// Node.js, PHP and Java print an uncaught error above its stack trace.
var (
	startOfTrace = regexp.MustCompile(`(?m)^(\w*Error\b|(PHP )?Fatal error:|Exception in thread ).*`)
	endOfTrace   = regexp.MustCompile(`^(Node\.js v|  thrown in |\tat |\t\.\.\. \d+ more)`)
)

// NotJudged returns the reason if no check could run, as when the simulator cannot run the lock.
func NotJudged(r Run) (reason string, ok bool) {
	if len(r.Checks) == 1 && r.Checks[0].Verdict == checker.Unknown {
		return r.Checks[0].Reason, true
	}
	return "", false
}
