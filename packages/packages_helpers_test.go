// Package packages_test builds the Python, npm and Maven packages, and uses them as their
// documentation says: in an empty directory, with no Go and no C compiler on the PATH.
package packages_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/project"
)

const root = ".."

func TestMain(m *testing.M) { project.Main(m) }

// checkLockExample sees the page's lock fail with the lines that the page shows, and then pass.
func checkLockExample(p *project.Project, e project.Ecosystem, narrow bool) {
	p.CopyExample(e.LockFile)
	if narrow {
		p.Replace(e.LockFile, e.Narrow[0], e.Narrow[1])
	}
	want := []string{"holdfast: testing", "release deletes another client's lock"}
	for _, m := range regexp.MustCompile(`(?m)(at \S+:\d+ \S+|(?:SET|DEL) .*:\d+)$`).FindAllString(p.Blocks("text")[0], -1) {
		want = append(want, regexp.QuoteMeta(m))
	}
	if len(want) < 5 {
		p.Fatalf("the page shows too few source lines: %q", want)
	}
	out := p.Fails(p.Command(0), append(want, `\[\[ATTACHMENT\|`)...)
	if _, err := os.Stat(regexp.MustCompile(`ATTACHMENT\|(.*)\]\]`).FindStringSubmatch(out)[1]); err != nil {
		p.Error(err)
	}
	if n := strings.Count(out, "Replay: "); e.Name == "java" && narrow && n != 1 {
		p.Errorf("Maven prints the finding %d times:\n%s", n, out)
	}
	if e.Name == "python" || needs.Long() {
		replay(p, out, "release deletes another client's lock")
	}
	p.Fix(e.LockFile, 0)
	if out := p.Passes(p.Command(0), "holdfast: testing"); strings.Contains(out, `\n`) {
		p.Errorf("the line breaks of the report are escaped:\n%s", out)
	}
}

// replay pastes the first Replay line of a failure, which must fail in its one run.
func replay(p *project.Project, failure, want string) {
	p.Helper()
	line := regexp.MustCompile(`Replay: (HOLDFAST_REPLAY=.*)`).FindStringSubmatch(failure)
	if line == nil {
		p.Fatalf("no Replay line in\n%s", failure)
	}
	p.Fails(line[1], want, `Only \S+ was run`)
}

func readTestdata(p *project.Project, name string) string {
	text, err := os.ReadFile("testdata/" + name)
	p.Must(err)
	return string(text)
}
