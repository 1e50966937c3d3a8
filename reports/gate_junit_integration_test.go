//go:build integration

package reports

import (
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// ValidateJUnit asks xmllint whether a document follows our schema of JUnit's
// XML. It is exported for the tests outside of this package.
func ValidateJUnit(t testing.TB, text string) error {
	t.Helper()
	const tool = "xmllint"
	needs.Programs(t, tool)
	cmd := exec.CommandContext(t.Context(), tool, "--noout", "--nonet", "--schema", "testdata/junit.xsd", "-")
	cmd.Stdin = strings.NewReader(text)
	out, err := cmd.CombinedOutput()
	var exit *exec.ExitError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &exit) && (exit.ExitCode() == 1 || exit.ExitCode() == 3): // no XML, or not as the schema wants it
		return fmt.Errorf("%w\n%.2000s", err, out)
	}
	t.Fatalf("%s gave no answer: %v\n%s", tool, err, out)
	return nil
}

// TestJUnitFollowsTheSchema: with every outcome, with hostile text, and with
// nothing at all.
func TestJUnitFollowsTheSchema(t *testing.T) {
	for name, g := range map[string]*judge.Report{
		"mixed": gateOf(mixedKnown, 1, 1, mixed()...), "a shard": gateOf(mixedKnown, 2, 3, mixed()...), "hostile": hostileGate(), "no case": gateOf(nil, 1, 1),
	} {
		if err := ValidateJUnit(t, form(t, g, "junit")); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// The schema rejects broken documents. Each case is a single change to a valid one, so that it can fail
// for no other reason.
func TestTheSchemaRefuses(t *testing.T) {
	whole := form(t, gateOf(mixedKnown, 1, 1, mixed()...), "junit")
	if err := ValidateJUnit(t, whole); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ old, new string }{
		{"</testsuites>\n", ""},                                      // half of a file
		{"testsuites", "suites"},                                     // another root
		{" tests=\"2\"", ""},                                         // a count is missing
		{" errors=\"1\"", " errors=\"one\""},                         // and is no number
		{" time=\"1.500\"", " time=\"1.5s\""},                        // a unit
		{" time=\"0.250\"", " time=\"2.5e-1\""},                      // an exponent
		{"<testcase name=", "<testcase title="},                      // an attribute nobody knows
		{" classname=\"calm\"", ""},                                  // a case without its class
		{"<failure ", "<skipped></skipped><failure "},                // two outcomes
		{"</failure>", "</failure><failure></failure>"},              // one outcome twice
		{"<testsuite name=\"calm\"", "text<testsuite name=\"calm\""}, // text where nobody shows it
		{"<system-out>", "<system-out><b></b>"},                      // markup in a text
		{"name=\"slow-work\" tests", "name=\"calm\" tests"},          // two suites of a name
		{"name=\"basic, seed 3\"", "name=\" \""},                     // a case without a name
		{"c2 saw broken", "c2 saw \x01"},                             // no character of XML
	} {
		if !strings.Contains(whole, c.old) {
			t.Fatalf("%q is not in the document", c.old)
		}
		if ValidateJUnit(t, strings.ReplaceAll(whole, c.old, c.new)) == nil {
			t.Errorf("the schema takes %q for %q", c.new, c.old)
		}
	}
}
