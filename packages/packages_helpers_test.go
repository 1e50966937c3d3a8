package packages_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/manual"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// ecosystem is a section of docs/packages.md, with its two examples.
type ecosystem struct {
	name, section     string
	lockFile, appFile string
	// narrow is an edit that limits the lock's test to one scenario.
	narrow [2]string
}

var ecosystems = []ecosystem{
	{"python", "Python", "test_lock.py", "test_stock.py", [2]string{"(Orders)", `(Orders, scenarios=["slow-work"], first=True, budget=3600)`}},
	{"node", "JavaScript", "lock.test.js", "stock.test.js", [2]string{"\n})\n", "\n}, { scenarios: ['slow-work'], first: true, budget: 3600000 })\n"}},
	{"java", "Java", "src/test/java/LockTest.java", "src/test/java/StockTest.java", [2]string{"(Orders.class)", `(Orders.class, new LockOptions().scenarios("slow-work").first().budget(Duration.ofHours(1)))`}},
}

// examples returns the ecosystem's section. The manual shows the findings and the fixes only for Python, so the
// other languages have theirs in testdata.
func (e ecosystem) examples(t *testing.T) string {
	t.Helper()
	text := manual.Section(t, "../docs/packages.md", e.section)
	if e.name == "python" {
		return text
	}
	results, err := os.ReadFile("testdata/" + e.name + "_results.md")
	if err != nil {
		t.Fatal(err)
	}
	return text + string(results)
}

// command returns the nth command that the page shows as failing.
func (p *project) command(n int) string {
	return regexp.MustCompile("`([^`]+)` fails").FindAllStringSubmatch(p.page, -1)[n][1]
}

// checkLockExample sees the page's lock fail with the lines that the page shows, and then pass.
func checkLockExample(p *project, e ecosystem, narrow bool) {
	p.copyExample(e.lockFile)
	if narrow {
		p.replace(e.lockFile, e.narrow[0], e.narrow[1])
	}
	want := []string{"holdfast: testing", "release deletes another client's lock"}
	for _, m := range regexp.MustCompile(`(?m)(at \S+:\d+ \S+|(?:SET|DEL) .*:\d+)$`).FindAllString(p.blocks("text")[0], -1) {
		want = append(want, regexp.QuoteMeta(m))
	}
	if len(want) < 5 {
		p.Fatalf("the page shows too few source lines: %q", want)
	}
	out := p.fails(p.command(0), append(want, `\[\[ATTACHMENT\|`)...)
	if _, err := os.Stat(regexp.MustCompile(`ATTACHMENT\|(.*)\]\]`).FindStringSubmatch(out)[1]); err != nil {
		p.Error(err)
	}
	if n := strings.Count(out, "Replay: "); e.name == "java" && narrow && n != 1 {
		p.Errorf("Maven prints the finding %d times:\n%s", n, out)
	}
	if e.name == "python" || needs.Long() {
		p.replay(out, "release deletes another client's lock")
	}
	p.fix(e.lockFile, 0)
	if out := p.passes(p.command(0), "holdfast: testing"); strings.Contains(out, `\n`) {
		p.Errorf("the line breaks of the report are escaped:\n%s", out)
	}
}

// replay pastes the first Replay line of a failure, which must fail in its one run.
func (p *project) replay(failure, want string) {
	p.Helper()
	line := regexp.MustCompile(`Replay: (HOLDFAST_REPLAY=.*)`).FindStringSubmatch(failure)
	if line == nil {
		p.Fatalf("no Replay line in\n%s", failure)
	}
	p.fails(line[1], want, `Only \S+ was run`)
}

func readTestdata(p *project, name string) string {
	text, err := os.ReadFile("testdata/" + name)
	p.must(err)
	return string(text)
}
