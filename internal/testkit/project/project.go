// Package project gives a test the directory of a user who has installed the Python, npm or Maven package, as
// docs/packages.md describes it. The user has no Go and no C compiler on the PATH.
package project

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// shared has what all tests use: the built packages, and a directory for the PATH.
var shared string

// Main runs the tests of a package that calls [New], and then removes what they have built.
func Main(m *testing.M) {
	var err error
	if shared, err = os.MkdirTemp("", "holdfast-packages-"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(shared)
	m.Run()
}

var built struct {
	sync.Once
	err error
}

func build(root string) error {
	script := filepath.Join(root, "scripts/packages.sh")
	if out, err := exec.Command(script, filepath.Join(shared, "dist")).CombinedOutput(); err != nil {
		return fmt.Errorf("scripts/packages.sh: %w\n%s", err, out)
	}
	// pyenv's python3 is a script that needs more of the PATH.
	python, err := exec.Command("python3", "-c", "import sys; print(sys.executable, end='')").Output()
	if err != nil {
		return err
	}
	bin := filepath.Join(shared, "bin")
	if err := os.Mkdir(bin, 0o755); err != nil {
		return err
	}
	for _, name := range append(strings.Fields("node npm npx java mvn sh cat dirname env expr ls readlink tr uname which"), string(python)) {
		path, err := exec.LookPath(name)
		if err == nil {
			err = os.Symlink(path, filepath.Join(bin, strings.Replace(name, string(python), "python3", 1)))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Project is a user's directory, with the package of one section of docs/packages.md.
type Project struct {
	testing.TB
	Dir, Page, Version string
	Env                []string
}

// New runs the installation command of an ecosystem's section in an empty directory. root is the module's directory.
func New(t testing.TB, root string, e Ecosystem) *Project {
	t.Helper()
	needs.Programs(t, "cc", "python3", "npm", "mvn")
	built.Do(func() { built.err = build(root) })
	if built.err != nil {
		t.Fatal(built.err)
	}
	p := &Project{TB: t, Dir: filepath.Join(t.TempDir(), "my project")}
	files, _ := filepath.Glob(filepath.Join(shared, "dist", "*")) // the pattern is well formed
	for _, file := range files {
		p.Must(os.MkdirAll(p.Dir, 0o755))
		p.Must(os.Link(file, filepath.Join(p.Dir, filepath.Base(file))))
		if name, ok := strings.CutSuffix(filepath.Base(file), ".pom"); ok {
			p.Version = strings.TrimPrefix(name, "holdfast-")
		}
	}
	p.Page = strings.ReplaceAll(e.examples(t, root), "VERSION", p.Version)
	// An empty cache has no preload library that a compiler made earlier.
	p.Env = append(os.Environ(), "PATH="+filepath.Join(p.Dir, "venv", "bin")+":"+filepath.Join(shared, "bin"),
		"XDG_CACHE_HOME="+t.TempDir(), "CC=", "GITHUB_ACTIONS=", "GITHUB_STEP_SUMMARY=", "NO_COLOR=1", "npm_config_audit=false")
	switch e.Name {
	case "python":
		p.Passes("python3 -m venv venv")
	case "node":
		p.Write("package.json", "{}")
	case "java":
		t.Cleanup(p.uninstallJar)
	}
	p.Passes(p.Blocks("sh")[0])
	if e.Name == "java" {
		p.CopyExample("pom.xml")
	}
	return p
}

// uninstallJar keeps a jar per commit from piling up in Maven's default local repository.
func (p *Project) uninstallJar() {
	if home, err := os.UserHomeDir(); err == nil {
		p.Must(os.RemoveAll(filepath.Join(home, ".m2/repository/io/github/holdfast-io/holdfast", p.Version)))
	}
}

// Must fails the test on an error.
func (p *Project) Must(err error) {
	p.Helper()
	if err != nil {
		p.Fatal(err)
	}
}

// Blocks returns the page's code blocks in languages that match a pattern.
func (p *Project) Blocks(language string) (all []string) {
	for _, m := range regexp.MustCompile("(?s)```(?:"+language+")\n(.*?)```").FindAllStringSubmatch(p.Page, -1) {
		all = append(all, m[1])
	}
	return all
}

// CopyExample writes the code block whose first line names the file.
func (p *Project) CopyExample(file string) {
	p.Helper()
	for _, block := range p.Blocks(`\w+`) {
		if first, _, _ := strings.Cut(block, "\n"); strings.Contains(first+" ", " "+file+" ") {
			p.Write(file, block)
			return
		}
	}
	p.Fatalf("the page has no example %s", file)
}

// Fix applies the page's nth diff.
func (p *Project) Fix(file string, n int) {
	p.Helper()
	var old, replacement string
	for line := range strings.Lines(p.Blocks("diff")[n]) {
		if line[0] == '-' {
			old += line[1:]
		} else {
			replacement += line[1:]
		}
	}
	p.Replace(file, old, replacement)
}

// Read returns the text of a file of the project.
func (p *Project) Read(file string) string {
	p.Helper()
	text, err := os.ReadFile(filepath.Join(p.Dir, file))
	p.Must(err)
	return string(text)
}

// Write creates a file in the project, with its directories.
func (p *Project) Write(file, text string) {
	p.Helper()
	p.Must(os.MkdirAll(filepath.Dir(filepath.Join(p.Dir, file)), 0o755))
	p.Must(os.WriteFile(filepath.Join(p.Dir, file), []byte(text), 0o755))
}

// Replace replaces the first occurrence of old, which the file must contain.
func (p *Project) Replace(file, old, replacement string) {
	p.Helper()
	text := p.Read(file)
	if !strings.Contains(text, old) {
		p.Fatalf("%s does not contain %q", file, old)
	}
	p.Write(file, strings.Replace(text, old, replacement, 1))
}

// Passes runs a shell script that must succeed, and returns its output, which must match each pattern in want.
func (p *Project) Passes(script string, want ...string) string {
	p.Helper()
	return p.run(script, true, want)
}

// Fails is like [Project.Passes], for a script that must fail.
func (p *Project) Fails(script string, want ...string) string {
	p.Helper()
	return p.run(script, false, want)
}

// run runs a shell script, whose output must match each regular expression in want.
func (p *Project) run(script string, pass bool, want []string) string {
	p.Helper()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir, cmd.Env = p.Dir, p.Env
	began := time.Now()
	out, err := cmd.CombinedOutput()
	p.Logf("%5.1f s, %5.1f CPU s, %v: %s", time.Since(began).Seconds(),
		(cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds(), cmd.ProcessState, strings.TrimSpace(script))
	if (err == nil) != pass {
		p.Fatalf("%s: %v, want success: %v\n%s", script, err, pass, out)
	}
	for _, pattern := range want {
		if !regexp.MustCompile(pattern).Match(out) {
			p.Fatalf("%s: no match for %s in\n%s", script, pattern, out)
		}
	}
	return string(out)
}
