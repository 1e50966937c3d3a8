package cli

import (
	"regexp"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/manual"
)

// The manual quotes the committed output of "holdfast study".
const (
	choosingPath    = "docs/choosing-a-lock.md"
	redlockStudy    = "../studies/redlock.md"
	comparisonStudy = "../studies/comparison.md"
)

// quotedFromComparison are the sections of the comparison that the manual has.
var quotedFromComparison = []string{
	"For your case, choose ...", "Method", "The same bounds", "What breaks", "What fencing tokens prevent",
	"How long the lock is unavailable",
}

// choosingPage returns that page with a current table of the five locks, and current excerpts of the studies.
func choosingPage(t *testing.T) string {
	// The manual has the table of harms, and leaves the simulation and the cost of each assumption to the study.
	assumptions, _, _ := strings.Cut(excerpt(t, redlockStudy, "What each assumption is worth"), "Each assumption and how")
	var comparison strings.Builder
	for _, title := range quotedFromComparison {
		comparison.WriteString(excerpt(t, comparisonStudy, title) + "\n")
	}
	return manual.WithParts(t, "../../"+choosingPath, map[string]string{
		"survival":    survivalTable(t),
		"rule":        excerpt(t, redlockStudy, "The rule"),
		"claims":      claimsTable(t),
		"assumptions": assumptions + "[The study](../tests/studies/redlock.md) defines each row, and gives its cost.",
		"comparison":  comparison.String(),
	})
}

// excerpt returns a section of a study with its headings one level lower, and with links that work from docs.
func excerpt(t *testing.T, study, title string) string {
	return strings.NewReplacer(
		"\n### ", "\n#### ",
		"](../../docs/", "](",
		"](../../", "](../",
		"](#not-tested)", "](../tests/studies/comparison.md)",
	).Replace("### " + title + "\n" + manual.Section(t, study, title))
}

// claimSection matches the speaker, the claim and the verdict in a section whose lines have been joined.
var claimSection = regexp.MustCompile(`^[^¶]+¶\*\*([^*]+):\*\* ([^¶]+)¶.*\*\*Who is right:\*\* (.+)$`)

// claimsTable returns the claims of the Redlock debate with their verdicts, and without the runs behind them.
func claimsTable(t *testing.T) string {
	table := "| Claim | Who is right |\n|---|---|\n"
	for _, section := range strings.Split(manual.Section(t, redlockStudy, "Claim by claim"), "\n### ")[1:] {
		m := claimSection.FindStringSubmatch(strings.NewReplacer("\n\n", "¶", "\n", " ").Replace(strings.TrimSpace(section)))
		if m == nil {
			t.Fatalf("%s has a section without a claim or a verdict:\n%s", redlockStudy, section)
		}
		if isStudysOwn := m[1] == "Result"; !isStudysOwn {
			table += "| **" + m[1] + ":** " + m[2] + " | " + m[3] + " |\n"
		}
	}
	return table
}
