package reports

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
)

// countElements counts the elements of a document by name.
func countElements(text string) (map[string]int, error) {
	counts := map[string]int{}
	for d := xml.NewDecoder(strings.NewReader(text)); ; {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return counts, nil
		}
		if err != nil {
			return nil, err
		}
		if e, ok := token.(xml.StartElement); ok {
			counts[e.Name.Local]++
		}
	}
}

func TestJUnitOfAGate(t *testing.T) {
	text := form(t, gateOf(mixedKnown, 1, 1, mixed()...), "junit")
	counts, err := countElements(text)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	// mixed has one as expected, one known, two that fail, one unknown, one that failed to run and one
	// skipped.
	want := map[string]int{"testsuites": 1, "testsuite": 2, "testcase": 7, "failure": 2, "error": 3, "system-out": 4}
	if fmt.Sprint(counts) != fmt.Sprint(want) {
		t.Errorf("%v, want %v\n%s", counts, want, text)
	}
	for _, say := range []string{
		`<testcase name="basic, seed 3" classname="calm" time="0.250">`, `<failure type="exclusion/broken" message="bug: a second client acquires the lock during a valid lease">`,
		"c1  r==*", "repeat: holdfast run calm --lock basic --seed 3", `tests="7" failures="2" errors="3" time="1.500"`,
		`<testsuite name="slow-work" tests="2" failures="1" errors="1" skipped="0" time="0.500">`,
		"<![CDATA[BUG  a second client acquires the lock during a valid lease\n  c2 saw broken.\n  Replay: ",
		`<error type="unknown" message="unknown, which is not a pass: coverage: too few grants"><![CDATA[unknown, which is not a pass: coverage: too few grants]]></error>`,
		`<error type="unknown" message="unknown, which is not a pass: not run: the budget was used up">`,
	} {
		if !strings.Contains(text, say) {
			t.Errorf("%q is missing in\n%s", say, text)
		}
	}
}

func TestJUnitHasAnErrorExactlyIfAnUnknownResultFailsTheCommand(t *testing.T) {
	passed := judge.Conclude(judge.Run{Checks: []checker.Result{{Name: checks.Exclusion, Applies: true, Verdict: checker.Pass}}})
	unknown := judge.Conclude(judge.Run{Checks: []checker.Result{{Name: checks.Updates, Applies: true, Verdict: checker.Unknown}}})
	random := func(runs ...*judge.Run) (cases []judge.Case) {
		for i, run := range runs {
			cases = append(cases, judge.Case{Index: i, TimeLimitNanos: 1, Run: run})
		}
		return cases
	}
	for name, c := range map[string]struct {
		report          judge.Report
		errors, skipped int
	}{
		"most runs are unknown": {judge.Report{Cases: random(&unknown, &unknown, &passed)}, 2, 0},
		"few runs are unknown":  {judge.Report{Cases: random(&unknown, &passed, &passed)}, 0, 1},
		"a shard is missing":    {judge.Report{Cases: random(&passed), Incomplete: true}, 1, 0},
	} {
		c.report.Evaluate()
		counts, err := countElements(form(t, &c.report, "junit"))
		fails := c.report.ExitCode != judge.ExitExpected
		if err != nil || counts["error"] != c.errors || counts["skipped"] != c.skipped || fails != (c.errors > 0) {
			t.Errorf("%s: %v with the exit code %d: %v", name, counts, c.report.ExitCode, err)
		}
	}
}
