package causepage

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/core/text"
	"github.com/holdfast-io/holdfast/internal/app/causes"
)

const root = "../../.."

func TestThePageIsCurrent(t *testing.T) {
	want, err := page()
	if err != nil {
		t.Fatal(err)
	}
	checkFile(t, filepath.Join(root, pageFile), want)
}

// ownAnchor matches a heading that GitHub turns into an anchor without any change.
var ownAnchor = regexp.MustCompile(`^[a-z]+(-[a-z]+)*$`)

func TestHelpLinksLeadToTheirCause(t *testing.T) {
	for _, c := range causes.All() {
		link := text.CausePage(string(c.ID))
		_, target, _ := strings.Cut(link, "/blob/main/")
		file, anchor, _ := strings.Cut(target, "#")
		content, err := os.ReadFile(filepath.Join(root, file))
		if err != nil {
			t.Fatalf("%s: %v", link, err)
		}
		_, rest, _ := strings.Cut(string(content), "\n## "+anchor+"\n")
		section, _, _ := strings.Cut(rest, "\n## ")
		if !ownAnchor.MatchString(anchor) || anchor != string(c.ID) || !strings.Contains(section, c.Title) {
			t.Errorf("%s does not lead to the section about %s", link, c.ID)
		}
	}
}

func TestEveryCauseHasASchedule(t *testing.T) {
	for _, c := range causes.All() {
		if _, err := os.Stat(filepath.Join(root, scheduleFile(c.ID))); hasSchedule(c.ID) && err != nil {
			t.Errorf("%s has no example. Give it a row with a program in adviceTable of internal/app/advice_test.go, "+
				"or a pair in storedExamples of tests/applications/cause_pages_test.go, and run make docs", c.ID)
		}
	}
}

func TestNothingOutlivesItsCause(t *testing.T) {
	for _, heading := range regexp.MustCompile(`(?m)^## (.*)`).FindAllStringSubmatch(prose, -1) {
		if causes.Lookup(causes.ID(heading[1])).ID == "" {
			t.Errorf("%s: delete the section %q, which is no cause", proseFile, heading[1])
		}
	}
	schedules, err := filepath.Glob(filepath.Join(root, scheduleFile("*")))
	if err != nil || len(schedules) == 0 {
		t.Fatalf("%d schedules: %v", len(schedules), err)
	}
	for _, file := range schedules {
		if causes.Lookup(causes.ID(strings.TrimSuffix(filepath.Base(file), ".txt"))).ID == "" {
			t.Errorf("delete %s, which is about no cause", file)
		}
	}
}
