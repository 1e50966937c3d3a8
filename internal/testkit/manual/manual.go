// Package manual reads the pages of the manual, for the tests that compare them with the program.
package manual

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// Fence is a block of a page between two lines of backquotes.
type Fence struct {
	First, Last int // the lines inside, from the first up to and without the last
	Language    string
	Text        []string
	Intro       string // the three lines before it
}

// Fences returns the blocks of a page.
func Fences(lines []string) []Fence {
	var out []Fence
	for i := 0; i < len(lines); i++ {
		indent, language, ok := strings.Cut(lines[i], "```")
		if !ok || strings.TrimSpace(indent) != "" {
			continue
		}
		end := i + 1 + slices.Index(lines[i+1:], indent+"```")
		var text []string
		for _, line := range lines[i+1 : end] {
			text = append(text, strings.TrimPrefix(line, indent)) // blocks in a list are indented
		}
		intro := strings.Join(lines[max(0, i-3):i], "\n")
		out = append(out, Fence{First: i + 1, Last: end, Language: language, Text: text, Intro: intro})
		i = end
	}
	return out
}

// Typed splits a block into what was typed, and what was printed after it.
func (f Fence) Typed() (command string, printed []string) {
	i := 0
	for ; i < len(f.Text); i++ {
		line := strings.TrimPrefix(f.Text[i], "$ ")
		if more, ok := strings.CutSuffix(line, "\\"); ok {
			command += more
			continue
		}
		command += line
		break
	}
	return command, f.Text[min(i+1, len(f.Text)):]
}

// Prose is a page without its fenced blocks.
func Prose(text string) string {
	lines := strings.Split(text, "\n")
	for _, f := range Fences(lines) {
		for i := f.First - 1; i <= f.Last; i++ { // with the backquotes, which would open a code span
			lines[i] = ""
		}
	}
	return strings.Join(lines, "\n")
}

// Section returns the text below a second-level heading of the page at path, up to the next such heading.
func Section(t testing.TB, path, title string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	_, rest, ok := strings.Cut(string(text), "\n## "+title+"\n")
	if !ok {
		t.Fatalf("%s has no section %q", path, title)
	}
	section, _, _ := strings.Cut(rest, "\n## ")
	return section
}

// Pages returns the text of every page by its path from root, which is the module's directory.
func Pages(t testing.TB, root string) map[string]string {
	t.Helper()
	names := []string{"README.md", "CHANGELOG.md", "CONTRIBUTING.md"}
	err := fs.WalkDir(os.DirFS(root), "docs", func(name string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(name, ".md") {
			names = append(names, name)
		}
		return err
	})
	if err != nil || len(names) < 20 {
		t.Fatalf("%d pages in docs (%v): the test looks in the wrong place", len(names), err)
	}
	pages := map[string]string{}
	for _, name := range names {
		text, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			t.Fatal(err)
		}
		pages[name] = string(text)
	}
	return pages
}

// elsewhere are words of commands that need what this test has not: servers,
// another program, a lock or a fault that the reader has written, or a clock.
var elsewhere = []string{"--on", "postgres:", "sqlite:", "serve", "inspect", "study", "--shard", "merge", "--budget", "redis-py", "orders.yaml"}

// many are words of commands that make hundreds of runs: they run only with the tag long.
var many = []string{"explore", "--sweep", "--seeds", "risk"}

// Playable returns the arguments of a holdfast command, and reports whether a test can run it anywhere.
func Playable(command string) (args []string, ok bool) {
	except := elsewhere
	if !needs.Long() {
		except = slices.Concat(elsewhere, many)
	}
	args = strings.Fields(command)
	if len(args) < 2 || args[0] != "holdfast" || args[1] == "test" { // TestExampleApplications runs those in their directories
		return nil, false
	}
	for i, a := range args {
		args[i] = strings.Trim(a, `"`)
		if slices.ContainsFunc(except, func(w string) bool { return strings.Contains(a, w) }) {
			return nil, false
		}
	}
	return args[1:], true
}

// Cell escapes text for a cell of a Markdown table.
var Cell = strings.NewReplacer("|", `\|`, "<", `\<`, "*", `\*`, "$", `\$`, "`", "\\`", "\n", " ").Replace
