package reports

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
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
	want := map[string]int{"testsuites": 1, "testsuite": 2, "testcase": 7, "failure": 2, "error": 1, "skipped": 2, "system-out": 4}
	if fmt.Sprint(counts) != fmt.Sprint(want) {
		t.Errorf("%v, want %v\n%s", counts, want, text)
	}
	for _, say := range []string{
		`<testcase name="basic, seed 3" classname="calm" time="0.250">`, `<failure type="exclusion/broken" message="bug: a second client acquires the lock during a valid lease">`,
		"c1  r==*", "repeat: holdfast run calm --lock basic --seed 3", `tests="7" failures="2" errors="1" time="1.500"`,
		`<testsuite name="slow-work" tests="2" failures="1" errors="0" skipped="1" time="0.500">`,
		"<![CDATA[BUG  a second client acquires the lock during a valid lease\n  c2 saw broken.\n  Replay: ",
		`<skipped message="unknown, which is not a pass: coverage: too few grants"><![CDATA[unknown, which is not a pass: coverage: too few grants]]></skipped>`,
		`<skipped message="unknown, which is not a pass: not run: the budget was used up">`,
	} {
		if !strings.Contains(text, say) {
			t.Errorf("%q is missing in\n%s", say, text)
		}
	}
}
