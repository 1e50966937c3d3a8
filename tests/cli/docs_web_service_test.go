//go:build integration && linux

package cli

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/manual"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// serviceFileName matches the file name that introduces a block of a web service's code.
var serviceFileName = regexp.MustCompile("`(\\w+\\.(?:py|sql|yaml))`")

func TestReadmeWebService(t *testing.T) {
	t.Parallel()
	followWebServicePage(t, readmeSection(t, "Test your service"), []bool{false})
}

// TestReadmeGate gates the starter of a Python adapter, and then the same with the bug that the README describes.
func TestReadmeGate(t *testing.T) {
	t.Parallel()
	const release, plainDelete = "lease.release()", "self.client.delete(self.name)"
	section, dir := readmeSection(t, "Gate your own lock"), t.TempDir()
	if !strings.Contains(section, plainDelete) {
		t.Fatalf("the README does not describe the bug %s", plainDelete)
	}
	env := webServiceEnv(t, "../../packages/python/src")
	if out, ok := runShell(t, dir, "holdfast new-adapter python orders", env...); !ok {
		t.Fatal(out)
	}
	blocks := manual.Fences(strings.Split(section, "\n"))
	gate := blocks[slices.IndexFunc(blocks, func(f manual.Fence) bool { return f.Language == "console" })]
	gate.Text[0] += " --quiet" // progress depends on the machine
	command, _ := gate.Typed()
	if out, ok := runShell(t, dir, command, env...); !ok {
		t.Errorf("the starter does not pass:\n%s", out)
	}
	adapter := filepath.Join(dir, "orders_adapter.py")
	put(t, adapter, strings.Replace(read(t, adapter), release, plainDelete, 1))
	if checkConsole(t, dir, gate, env...) {
		t.Error("the adapter with the bug passes")
	}
}

// readmeSection returns the text below a heading of the README.
func readmeSection(t *testing.T, title string) string {
	t.Helper()
	_, rest, ok := strings.Cut(read(t, "../../README.md"), "\n## "+title+"\n")
	if !ok {
		t.Fatalf("the README has no section %q", title)
	}
	section, _, _ := strings.Cut(rest, "\n## ")
	return section
}

func TestWebServiceTutorial(t *testing.T) {
	t.Parallel()
	want := []bool{false}
	if needs.Long() {
		want = append(want, false, true) // each fix takes a search with faults
	}
	followWebServicePage(t, read(t, "../../docs/tutorial-web-service.md"), want)
}

// followWebServicePage writes and edits the files that a page shows, in an empty directory. It runs one
// "holdfast test" for each element of want, which is whether that command succeeds, and compares the output.
func followWebServicePage(t *testing.T, page string, want []bool) {
	env, dir := webServiceEnv(t), t.TempDir()
	var passed []bool
	for _, f := range manual.Fences(strings.Split(page, "\n")) {
		switch f.Language {
		case "python", "sql", "yaml", "diff":
			name := serviceFileName.FindStringSubmatch(f.Intro)
			if name == nil {
				t.Fatalf("line %d: the text before the code names no file", f.First)
			}
			path, text := filepath.Join(dir, name[1]), strings.Join(f.Text, "\n")+"\n"
			if f.Language == "diff" {
				text = applyDiff(t, read(t, path), f)
			}
			put(t, path, text)
		case "console":
			if strings.HasPrefix(f.Text[0], "$ holdfast test") && len(passed) < len(want) {
				f.Text[0] = strings.Replace(f.Text[0], " test", " test --quiet", 1) // progress depends on the machine
				passed = append(passed, checkConsole(t, dir, f, env...))
			}
		}
	}
	if !slices.Equal(passed, want) {
		t.Errorf("the commands succeeded: %v, want %v", passed, want)
	}
}

// webServiceEnv returns an environment in which holdfast, Flask, gunicorn, redis-py and psycopg are installed.
// Python also finds the packages in the given directories.
func webServiceEnv(t *testing.T, packages ...string) []string {
	t.Helper()
	env := needApplications(t)
	lib, err := filepath.Abs("../../internal/app/testdata/services/lib")
	if err != nil {
		t.Fatal(err)
	}
	needs.Programs(t, "curl", lib+"/bin/gunicorn")
	for i, entry := range env {
		if path, ok := strings.CutPrefix(entry, "PATH="); ok {
			env[i] = "PATH=" + filepath.Dir(binary(t)) + ":" + lib + "/bin:" + path
		}
	}
	paths := []string{lib, filepath.Join(lib, "../../clients/lib")}
	for _, dir := range packages {
		path, err := filepath.Abs(dir)
		if err != nil {
			t.Fatal(err)
		}
		paths = append(paths, path)
	}
	return append(env, "PYTHONPATH="+strings.Join(paths, ":"))
}

// applyDiff returns text with the one hunk of a diff block applied.
func applyDiff(t *testing.T, text string, diff manual.Fence) string {
	t.Helper()
	var before, after string
	for _, line := range diff.Text {
		if line[0] != '+' {
			before += line[1:] + "\n"
		}
		if line[0] != '-' {
			after += line[1:] + "\n"
		}
	}
	if strings.Count(text, before) != 1 {
		t.Fatalf("line %d: the diff does not apply to:\n%s", diff.First, text)
	}
	return strings.Replace(text, before, after, 1)
}
