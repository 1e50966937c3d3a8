// Package packages_test builds the Python, npm and Maven packages, and uses them as their
// documentation says: in an empty directory, with no Go and no C compiler on the PATH.
package packages_test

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

// shared checks what all tests use: the built packages, and a directory for the PATH.
var shared string

func TestMain(m *testing.M) {
	var err error
	if shared, err = os.MkdirTemp("", "holdfast-packages-"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(shared)
	m.Run()
}

var build = sync.OnceValue(func() error {
	if out, err := exec.Command("../scripts/packages.sh", filepath.Join(shared, "dist")).CombinedOutput(); err != nil {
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
})

// project is a user's directory, with the package of one section of docs/packages.md.
type project struct {
	*testing.T
	dir, page, version string
	env                []string
}

// newProject runs the installation command of an ecosystem's section in an empty directory.
func newProject(t *testing.T, e ecosystem) *project {
	t.Helper()
	needs.Programs(t, "cc", "python3", "npm", "mvn")
	if err := build(); err != nil {
		t.Fatal(err)
	}
	p := &project{T: t, dir: filepath.Join(t.TempDir(), "my project")}
	files, _ := filepath.Glob(filepath.Join(shared, "dist", "*")) // the pattern is well formed
	for _, file := range files {
		p.must(os.MkdirAll(p.dir, 0o755))
		p.must(os.Link(file, filepath.Join(p.dir, filepath.Base(file))))
		if name, ok := strings.CutSuffix(filepath.Base(file), ".pom"); ok {
			p.version = strings.TrimPrefix(name, "holdfast-")
		}
	}
	p.page = strings.ReplaceAll(e.examples(t), "VERSION", p.version)
	// An empty cache has no preload library that a compiler made earlier.
	p.env = append(os.Environ(), "PATH="+filepath.Join(p.dir, "venv", "bin")+":"+filepath.Join(shared, "bin"),
		"XDG_CACHE_HOME="+t.TempDir(), "CC=", "GITHUB_ACTIONS=", "GITHUB_STEP_SUMMARY=", "NO_COLOR=1", "npm_config_audit=false")
	switch e.name {
	case "python":
		p.passes("python3 -m venv venv")
	case "node":
		p.write("package.json", "{}")
	case "java":
		t.Cleanup(p.uninstallJar)
	}
	p.passes(p.blocks("sh")[0])
	if e.name == "java" {
		p.copyExample("pom.xml")
	}
	return p
}

// uninstallJar keeps a jar per commit from piling up in Maven's default local repository.
func (p *project) uninstallJar() {
	if home, err := os.UserHomeDir(); err == nil {
		p.must(os.RemoveAll(filepath.Join(home, ".m2/repository/io/github/holdfast-io/holdfast", p.version)))
	}
}

func (p *project) must(err error) {
	p.Helper()
	if err != nil {
		p.Fatal(err)
	}
}

// blocks returns the page's code blocks in languages that match a pattern.
func (p *project) blocks(language string) (all []string) {
	for _, m := range regexp.MustCompile("(?s)```(?:"+language+")\n(.*?)```").FindAllStringSubmatch(p.page, -1) {
		all = append(all, m[1])
	}
	return all
}

// copyExample writes the code block whose first line names the file.
func (p *project) copyExample(file string) {
	p.Helper()
	for _, block := range p.blocks(`\w+`) {
		if first, _, _ := strings.Cut(block, "\n"); strings.Contains(first+" ", " "+file+" ") {
			p.write(file, block)
			return
		}
	}
	p.Fatalf("the page has no example %s", file)
}

// fix applies the page's nth diff.
func (p *project) fix(file string, n int) {
	p.Helper()
	var old, replacement string
	for line := range strings.Lines(p.blocks("diff")[n]) {
		if line[0] == '-' {
			old += line[1:]
		} else {
			replacement += line[1:]
		}
	}
	p.replace(file, old, replacement)
}

func (p *project) read(file string) string {
	p.Helper()
	text, err := os.ReadFile(filepath.Join(p.dir, file))
	p.must(err)
	return string(text)
}

func (p *project) write(file, text string) {
	p.Helper()
	p.must(os.MkdirAll(filepath.Dir(filepath.Join(p.dir, file)), 0o755))
	p.must(os.WriteFile(filepath.Join(p.dir, file), []byte(text), 0o755))
}

func (p *project) replace(file, old, replacement string) {
	p.Helper()
	text := p.read(file)
	if !strings.Contains(text, old) {
		p.Fatalf("%s does not contain %q", file, old)
	}
	p.write(file, strings.Replace(text, old, replacement, 1))
}

func (p *project) passes(script string, want ...string) string {
	p.Helper()
	return p.run(script, true, want)
}

func (p *project) fails(script string, want ...string) string {
	p.Helper()
	return p.run(script, false, want)
}

// run runs a shell script, whose output must match each regular expression in want.
func (p *project) run(script string, pass bool, want []string) string {
	p.Helper()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir, cmd.Env = p.dir, p.env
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
