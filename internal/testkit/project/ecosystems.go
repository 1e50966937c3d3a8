package project

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/manual"
)

// Ecosystem is a section of docs/packages.md, with its two examples.
type Ecosystem struct {
	Name, Section     string
	LockFile, AppFile string
	// Narrow is an edit that limits the lock's test to one scenario.
	Narrow [2]string
}

// Ecosystems are the three packages.
var Ecosystems = []Ecosystem{
	{"python", "Python", "test_lock.py", "test_stock.py", [2]string{"(Orders)", `(Orders, scenarios=["slow-work"], first=True, budget=3600)`}},
	{"node", "JavaScript", "lock.test.js", "stock.test.js", [2]string{"\n})\n", "\n}, { scenarios: ['slow-work'], first: true, budget: 3600000 })\n"}},
	{"java", "Java", "src/test/java/LockTest.java", "src/test/java/StockTest.java", [2]string{"(Orders.class)", `(Orders.class, new LockOptions().scenarios("slow-work").first().budget(Duration.ofHours(1)))`}},
}

// examples returns the Ecosystem's section. The manual shows the findings and the fixes only for Python, so the
// other languages have theirs in packages/testdata.
func (e Ecosystem) examples(t testing.TB, root string) string {
	t.Helper()
	text := manual.Section(t, filepath.Join(root, "docs/packages.md"), e.Section)
	if e.Name == "python" {
		return text
	}
	results, err := os.ReadFile(filepath.Join(root, "packages/testdata", e.Name+"_results.md"))
	if err != nil {
		t.Fatal(err)
	}
	return text + string(results)
}

// Command returns the nth command that the page shows as failing.
func (p *Project) Command(n int) string {
	return regexp.MustCompile("`([^`]+)` fails").FindAllStringSubmatch(p.Page, -1)[n][1]
}
