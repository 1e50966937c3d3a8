package released

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/testkit/golden"
	"github.com/holdfast-io/holdfast/internal/testkit/manual"
)

// root is the module's directory.
var root, _ = filepath.Abs("../..")

const page = "docs/accuracy.md"

func TestTrackRecordPage(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(root, page))
	if err != nil {
		t.Fatal(err)
	}
	got := string(text)
	parts := map[string]string{"bugs": sections(), "products": productTable()}
	want := manual.WithParts(t, filepath.Join(root, page), parts)
	if golden.Updating() {
		got = want
		if err := os.WriteFile(filepath.Join(root, page), []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got != want {
		t.Errorf("%s is out of date: run make docs", page)
	}
	readme, err := os.ReadFile(filepath.Join(root, "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, figure := range []string{
		fmt.Sprintf("It finds %d of [%d selected bugs", len(where(bug.isFound)), len(bugs)),
		fmt.Sprintf("Of those that it finds, %d were known beforehand", len(where(bug.isFoundAndKnown))),
	} {
		if !strings.Contains(string(readme), figure) {
			t.Errorf("the figures of README.md must have %q", figure)
		}
	}
}

func (b bug) isFound() bool { return b.missed == "" && !b.needsHelp }

func (b bug) isFoundQuickly() bool { return b.isFound() && !b.needsFullSearch }

func (b bug) isFoundAndKnown() bool { return b.isFound() && b.report != "" }

// where returns the bugs that meet a condition.
func where(meets func(bug) bool) []bug {
	return slices.DeleteFunc(slices.Clone(bugs), func(b bug) bool { return !meets(b) })
}

// count summarizes what a search finds.
func count() string {
	found, quickly := where(bug.isFound), where(bug.isFoundQuickly)
	known := where(bug.isFoundAndKnown)
	return fmt.Sprintf("%d of %d bugs, %d with `--quick`. Of those that it finds, %d were known beforehand",
		len(found), len(bugs), len(quickly), len(known))
}

// sections returns the tables of the bugs.
func sections() string {
	return fmt.Sprintf(`
holdfast finds %s.

### Found by a quick search

%s
### Found only by a full search

%s
### Shown only with a plan or scenario written for the bug

holdfast can run and judge these, but no search has been seen to reach them. They do not count as found.

%s%s`,
		count(),
		table(where(bug.isFoundQuickly)),
		table(where(func(b bug) bool { return b.isFound() && !b.isFoundQuickly() })),
		table(where(func(b bug) bool { return b.needsHelp })),
		missedSection())
}

func missedSection() string {
	missed := where(func(b bug) bool { return b.missed != "" })
	if len(missed) == 0 {
		return ""
	}
	return "\n### Missed\n\n" + table(missed)
}

func row(cells ...string) string { return "| " + strings.Join(cells, " | ") + " |\n" }

func productTable() string {
	verdicts := row("Product", "Programs", "Invariant", "Verdict", "Why it is true") + "|---|---|---|---|---|\n"
	for _, p := range products {
		verdict := "passed"
		if p.cause != "" {
			verdict = causeLink(p.cause)
		}
		link := fmt.Sprintf("[%s](../%s)", p.software, p.driver())
		verdicts += row(link, p.programs, p.invariant, verdict, p.judgment)
	}
	return verdicts
}

func causeLink(cause causes.ID) string { return fmt.Sprintf("[%s](causes.md#%[1]s)", cause) }

func table(rows []bug) string {
	text := "| Software | Bug | Known to the maintainers | holdfast reports | On a real server | NAME |\n" +
		"|---|---|---|---|---|---|\n"
	for _, b := range rows {
		report := "no report found, and none was sent"
		if b.report != "" {
			report = fmt.Sprintf("[#%s](%s)", path.Base(b.report), b.report)
		}
		confirmed := map[bool]string{true: "confirmed", false: "not tested"}[b.onRealServer || b.needsPostgres]
		if b.report == "" {
			confirmed = "confirmed, also in real time"
		}
		text += row(b.software, b.what, report, b.result(), confirmed, b.link())
	}
	return text
}

func (b bug) result() string {
	if b.missed != "" {
		return "nothing: " + b.missed
	}
	if check, _, isOfLock := strings.Cut(b.violation, ":"); isOfLock {
		return fmt.Sprintf("[%s](checks.md#%s)", b.violation, check)
	}
	return causeLink(b.cause)
}

// link returns the bug's name with a link to its driver.
func (b bug) link() string {
	driver := path.Join("tests/released/testdata", b.name)
	if b.lock != "" {
		driver = path.Join("adapters", b.lock)
	}
	return fmt.Sprintf("[%s](../%s)", b.name, driver)
}
