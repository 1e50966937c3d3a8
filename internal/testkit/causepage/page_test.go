package causepage

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/causes"
)

const root = "../../.."

const introduction = `# Causes

Every [finding in an application](../reference/application-findings.md) has one of these causes, and links to its page.
If several fit a run, the first is reported. The schedules are from real runs, and tests verify the fixed code.

In the Go examples, ~do~ sends a Redis command and ends the worker after an error, and ~try~ returns the error.
~tryLock~ is ~SET NX~ with a TTL of 2 s, ~acquire~ repeats that until it succeeds, and ~unlock~ compares the token and
deletes. ~readFor~ reads a counter and works for some time, and ~store~ writes the counter back. ~shortWork~ fits into
the lease, and ~longWork~ does not. ~pay~ must happen only once, and ~isPaid~ reads whether it has.

| Cause | Severity | Title |
|---|---|---|
`

func TestCausePages(t *testing.T) {
	index := strings.ReplaceAll(introduction, "~", "`")
	for _, c := range causes.All() {
		index += fmt.Sprintf("| [%s](%[1]s.md) | %s | %s |\n", c.ID, c.Severity, c.Title)
		if _, _, err := proseOf(c.ID); err != nil {
			t.Error(err)
		} else if _, err := os.Stat(pagePath(root, string(c.ID))); err != nil {
			t.Errorf("%s has no page. Give it a row with a program in adviceTable of internal/app/advice_test.go, or "+
				"a pair in storedExamples of tests/applications/cause_pages_test.go, and run make docs", c.ID)
		}
	}
	checkFile(t, pagePath(root, "README"), index)
}

func TestNoPageOutlivesItsCause(t *testing.T) {
	for _, heading := range regexp.MustCompile(`(?m)^## (.*)`).FindAllStringSubmatch(prose, -1) {
		if causes.Lookup(causes.ID(heading[1])).ID == "" {
			t.Errorf("%s: delete the section %q, which is no cause", proseFile, heading[1])
		}
	}
	pages, err := filepath.Glob(pagePath(root, "[a-z]*"))
	if err != nil || len(pages) == 0 {
		t.Fatalf("%d pages: %v", len(pages), err)
	}
	for _, page := range pages {
		if causes.Lookup(causes.ID(strings.TrimSuffix(filepath.Base(page), ".md"))).ID == "" {
			t.Errorf("delete %s, which is about no cause", page)
		}
	}
}
