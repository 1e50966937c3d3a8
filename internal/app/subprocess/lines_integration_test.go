//go:build integration && linux

package subprocess

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

var namedLine = regexp.MustCompile(`(certain|ambiguous):(\S+:\d+)`)

// commands returns the events of a trace, with one for each command of a pipeline.
func commands(recorded *trace.Trace) (all []trace.Event) {
	for _, e := range recorded.Events {
		if len(e.Parts) == 0 {
			all = append(all, e)
		}
		for _, part := range e.Parts {
			all = append(all, trace.Event{Request: e.Request, Shown: part.Shown, Caller: trace.Caller{Line: cmp.Or(part.Line, e.Line)}})
		}
	}
	return all
}

// wantTrueLines runs a program whose requests name their own lines. Unless located is set, any may lack its line.
func wantTrueLines(t *testing.T, a *runner.App, planned string, located bool) *trace.Trace {
	t.Helper()
	result, recorded := judgePlan(t, a, planned, true)
	named := 0
	for _, e := range commands(recorded) {
		m := namedLine.FindStringSubmatch(e.Shown)
		if m == nil || e.Request == 0 {
			continue
		}
		named++
		if filepath.Base(e.Line) != m[2] && (e.Line != "" || located && m[1] == "certain") {
			t.Errorf("%s has the line %q", e.Shown, e.Line)
		}
	}
	if named < 3 || recorded.Exits[0].Status != 0 {
		t.Errorf("%d requests name a line: %+v\n%s", named, result, events(recorded))
	}
	return recorded
}

func TestPythonLinesAreRightOrAbsent(t *testing.T) {
	wantTrueLines(t, build(t, Options{Command: []string{"python3", "lines.py"}}), "0s/1m", true)
}

func TestJavaLinesAreRightOrAbsent(t *testing.T) {
	wantTrueLines(t, buildWithLibraries(t, "oldest", Options{Command: []string{"java", "Lines"}}), "0s/1m/w1/pause-before/1500ms/20s", true)
}

func writeText(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestCompiledNodeLinesAreRightOrAbsent(t *testing.T) {
	const planned, source = "0s/1m", "newest/lines.ts"
	const tsx = "newest/node_modules/.bin/tsx"
	for name, command := range map[string]func(t *testing.T) []string{
		"tsx with its launcher": func(*testing.T) []string { return []string{"node", tsx, source} },
		"tsx with an ES module": func(t *testing.T) []string {
			main := filepath.Join(t.TempDir(), "main.mts")
			libraries, _ := filepath.Abs("../testdata/libraries")
			writeText(t, main, `import "`+filepath.Join(libraries, source)+`"`)
			return []string{filepath.Join(libraries, tsx), main}
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := buildWithLibraries(t, "newest", Options{Command: command(t)})
			t.Setenv("TMPDIR", t.TempDir()) // where tsx has its cache
			if first, cached := wantTrueLines(t, a, planned, true), wantTrueLines(t, a, planned, true); first.Digest != cached.Digest {
				t.Errorf("compiling changes the trace:\n%s\n%s", events(first), events(cached))
			}
		})
	}
	compile := func(t *testing.T, flags ...string) {
		t.Helper()
		if out, err := exec.Command("newest/node_modules/.bin/esbuild", append(flags, source, "--format=cjs", "--platform=node")...).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	t.Run("a bundle with a source map", func(t *testing.T) {
		bundle := filepath.Join(t.TempDir(), "bundle.js")
		a := buildWithLibraries(t, "newest", Options{Command: []string{"node", bundle}})
		compile(t, "--bundle", "--minify", "--sourcemap", "--outfile="+bundle)
		wantTrueLines(t, a, planned, true)
		webpacks := regexp.MustCompile(`"[^"]*/`+source).ReplaceAllString(readText(t, bundle+".map"), `"webpack://@shop/app/./`+source)
		writeText(t, bundle+".map", webpacks)
		wantTrueLines(t, a, planned, true)
	})
	t.Run("compiled in memory without a source map", func(t *testing.T) {
		compiled := filepath.Join(t.TempDir(), "compiled.js")
		const load = `require.extensions[".ts"] = (m, name) => m._compile(fs.readFileSync(process.argv[1], "utf8"), name); require("./` + source + `")`
		a := buildWithLibraries(t, "newest", Options{Command: []string{"node", "-e", load, compiled}})
		compile(t, "--outfile="+compiled)
		wantTrueLines(t, a, planned, false)
	})
}
