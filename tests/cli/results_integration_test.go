//go:build integration

package cli

import (
	"html"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/internal/archive"
)

var replayLine = regexp.MustCompile(`(?m)Replay: \S+ (run .*)$`)

func oneLine(s string) string { return strings.Join(strings.Fields(s), " ") }

// storedResult returns the result whose page a command has printed, and its directory.
func storedResult(t *testing.T, dir string, r result) (archive.Result, string) {
	t.Helper()
	m := reportLine.FindStringSubmatch(r.out)
	if m == nil {
		t.Fatalf("no page is printed:\n%s%s", r.out, r.errs)
	}
	at := filepath.Join(dir, filepath.Dir(m[1]))
	stored, err := archive.ReadResult(os.OpenFile, filepath.Join(at, archive.ResultFile))
	if err != nil || !isFile(filepath.Join(at, stored.Page)) || stored.Page != filepath.Base(m[1]) {
		t.Fatalf("%s is not the page of %+v: %v", m[1], stored, err)
	}
	return stored, at
}

// checkFindings checks that a result has the terminal's words, and a page for each finding.
func checkFindings(t *testing.T, stored archive.Result, dir, terminal string) {
	t.Helper()
	terminal = oneLine(terminal)
	if !strings.Contains(terminal, stored.Word+" "+oneLine(stored.Headline)) || len(stored.Findings) == 0 {
		t.Errorf("%s: %+v is not the outline of\n%s", stored.Command, stored.Outline, terminal)
	}
	for _, h := range stored.Findings {
		title, _, _ := strings.Cut(h.Title, " (")                   // the terminal has more in the parentheses
		if h.Severity != "" && !strings.Contains(terminal, title) { // a harm has no title there
			t.Errorf("%s: the terminal lacks %q", stored.Command, title)
		}
	}
	for _, h := range stored.Each() {
		file, anchor, _ := strings.Cut(h.Page, "#")
		page := html.UnescapeString(read(t, filepath.Join(dir, file)))
		want := []string{h.Title, "<figure", `id="replay"`}
		switch {
		case anchor != "":
			want = []string{`id="` + anchor + `"`, "<figure"}
		case h.Severity != checks.Limit:
			want = append(want, `id="source"`, `id="fix"`)
		}
		for _, part := range want {
			if !strings.Contains(page, part) {
				t.Errorf("%s: the page of %q lacks %s", stored.Command, h.Title, part)
			}
		}
	}
}

// Each command stores its result with the terminal's words. No other command changes one of its files, and neither
// does a Replay line.
func TestEveryCommandKeepsItsResult(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	execute := func(line string) result {
		return execute(t, testBinary, dir, []string{ownVariable + "=" + wholeProgram}, strings.Fields(line))
	}
	files := map[string]string{}
	remember := func() {
		err := filepath.WalkDir(filepath.Join(dir, "runs"), func(path string, d fs.DirEntry, err error) error {
			if _, isKnown := files[path]; err == nil && !isKnown && !d.IsDir() && d.Name() != archive.VerdictFile {
				files[path] = read(t, path) // a verdict has the wall time of its run
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	execute("run kleppmann-gc-pause --lock basic").want(t, 0)
	remember()
	var replays []string
	for _, line := range []string{
		"gate --quick --lock watchdog",
		"explore basic --drawn 0 --params=false",
		"explore basic --drawn 0 --params=false --ttl 4s",
		"explore basic --within example --quick",
		"explore basic --within example --quick --ttl 4s",
		"run random-faults --lock basic --time-limit 1m",
	} {
		r := execute(line + " --quiet")
		stored, at := storedResult(t, dir, r)
		checkFindings(t, stored, at, r.out)
		remember()
		for _, m := range replayLine.FindAllStringSubmatch(r.out, 2) {
			replays = append(replays, m[1])
		}
	}
	if len(replays) < 6 {
		t.Fatalf("too few Replay lines: %q", replays)
	}
	for _, line := range append(replays, "run kleppmann-gc-pause --lock basic --auto") {
		execute(line).want(t, 10)
		remember()
	}
	for path, content := range files {
		if !isFile(path) || read(t, path) != content {
			t.Errorf("a later command has changed %s", path)
		}
	}
}

// Two scenario files with one name share the directory of their run, but each result keeps the report of its own.
func TestAResultKeepsTheReportsOfItsRuns(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var pages []string
	for _, about := range []string{"first", "second"} {
		file := filepath.Join(about, "mine.yaml")
		put(t, filepath.Join(dir, file), "name: mine\nabout: The "+about+" scenario.\nclients: 2\nlength: 1ttl\n")
		r := execute(t, testBinary, dir, []string{ownVariable + "=" + wholeProgram},
			[]string{"run", file, "--lock", "basic,reference"})
		stored, at := storedResult(t, dir, r)
		page := read(t, filepath.Join(at, stored.Page))
		link := regexp.MustCompile(`<a href="([^"]+)">mine / basic`).FindStringSubmatch(page)
		if link == nil {
			t.Fatalf("the page of %s links to no run", file)
		}
		pages = append(pages, filepath.Join(at, link[1]))
	}
	if !strings.Contains(read(t, pages[0]), "The first scenario") {
		t.Errorf("%s is the report of another command", pages[0])
	}
}
