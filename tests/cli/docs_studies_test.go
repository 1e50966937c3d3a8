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
var quotedFromComparison = []string{"For your case, choose ...", "The same bounds", "What breaks"}

// linkInStudy matches the target of a link to another section of the same study.
var linkInStudy = regexp.MustCompile(`\]\(#[\w-]+\)`)

// choosingPage returns that page with a current table of the five locks, and current excerpts of the studies.
func choosingPage(t *testing.T) string {
	// The findings in the subsections of the rule stay in the study.
	rule, _, _ := strings.Cut(excerpt(t, redlockStudy, "The rule"), "\n#### ")
	var comparison strings.Builder
	for _, title := range quotedFromComparison {
		comparison.WriteString(excerpt(t, comparisonStudy, title) + "\n")
	}
	return manual.WithParts(t, "../../"+choosingPath, map[string]string{
		"survival":   survivalTable(t),
		"rule":       linkInStudy.ReplaceAllString(rule, "](../tests/studies/redlock.md)"),
		"claims":     claimsTable(t),
		"comparison": comparison.String(),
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

// claimsTable returns the claims of Kleppmann and antirez with their verdicts, and without the runs behind them.
func claimsTable(t *testing.T) string {
	table := "| Claim | Who is right |\n|---|---|\n"
	for _, section := range strings.Split(manual.Section(t, redlockStudy, "Claim by claim"), "\n### ")[1:] {
		m := claimSection.FindStringSubmatch(strings.NewReplacer("\n\n", "¶", "\n", " ").Replace(strings.TrimSpace(section)))
		if m == nil {
			t.Fatalf("%s has a section without a claim or a verdict:\n%s", redlockStudy, section)
		}
		if m[1] == "Kleppmann" || m[1] == "antirez" {
			verdict := strings.ReplaceAll(m[3], "as the table shows", "as the study shows")
			verdict = strings.ReplaceAll(verdict, "the remedies below", "the two remedies")
			table += "| **" + m[1] + ":** " + m[2] + " | " + verdict + " |\n"
		}
	}
	return table
}
