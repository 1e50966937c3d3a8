package applications

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/testkit/causepage"
	"github.com/holdfast-io/holdfast/tests/internal/incidents"
)

// storedExamples has the pair for each page of the manual whose cause has no program in internal/app. The corpus
// has no example of an undetermined cause after a fault.
var storedExamples = map[causes.ID]string{
	"shared-hold":      "gift_card",
	"old-snapshot":     "refund_job",
	causes.Race:        "shop_provision",
	causes.Interrupted: "",
}

func TestCausePages(t *testing.T) {
	for id, name := range storedExamples {
		t.Run(string(id), func(t *testing.T) {
			var example causepage.Example
			if name != "" {
				p, stored := storedPair(t, name)
				example.Found = runWitness(t, p, p.Broken, replaying(stored.Broken)).findings[0].Violation()
				example.Fixes = []causepage.Fix{fixOf(t, p)}
				if example.Found.Cause != string(id) {
					t.Fatalf("%s shows the cause %s", name, example.Found.Cause)
				}
			}
			causepage.Check(t, root, id, example)
		})
	}
}

// fixOf returns the difference between the programs of a pair.
func fixOf(t *testing.T, p incidents.Pair) causepage.Fix {
	file, _, _ := strings.Cut(p.Lines[0], ":")
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join(root, incidents.Dir, p.Name, name))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	const context = 5
	return causepage.Fix{
		Caption:  fmt.Sprintf("the fix of `%s`", file),
		Language: "diff", Code: causepage.Diff(read(file), read("fixed"+path.Ext(file)), context),
	}
}
