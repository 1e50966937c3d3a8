//go:build linux && long

package released

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// install installs the libraries of a driver into the user's cache directory, unless they are there, and returns the
// environment variables that lead to them. They are not among those of make integration, which does not need them.
func (l libraries) install(t testing.TB, driver string) []string {
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(cache, "holdfast", "released", fmt.Sprintf("%s-%x", filepath.Base(driver), l.digest(driver)))
	path := []string{filepath.Join(dir, "runtime", "bin"), filepath.Join(dir, "node_modules", ".bin"), os.Getenv("PATH")}
	env := []string{
		"PATH=" + strings.Join(path, ":"), "PYTHONPATH=" + dir, "NODE_PATH=" + filepath.Join(dir, "node_modules"),
		"CLASSPATH=" + dir + ":" + filepath.Join(dir, "*"),
	}
	installed := filepath.Join(dir, ".installed")
	if _, err := os.Stat(installed); err == nil {
		return env
	}
	if err := errors.Join(os.RemoveAll(dir), os.CopyFS(dir, os.DirFS(driver))); err != nil {
		t.Fatal(err)
	}
	for _, command := range l.commands(t, driver) {
		mustRun(t, dir, env, "sh", "-c", command)
	}
	if err := os.WriteFile(installed, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	return env
}

// The files of a driver that list its libraries, or that are compiled when it is installed.
const requirements, nodePackage, pom, goSource = "requirements.txt", "package.json", "pom.xml", "main.go"

func (l libraries) digest(driver string) []byte {
	sum := sha256.New()
	fmt.Fprint(sum, l.pip, l.npm, l.conda, l.goModules)
	javaSources, _ := filepath.Glob(filepath.Join(driver, "*.java")) // the pattern is valid
	for _, name := range append(javaSources, requirements, nodePackage, pom, goSource) {
		content, _ := os.ReadFile(filepath.Join(driver, filepath.Base(name))) // most drivers lack most files
		sum.Write(content)
	}
	return sum.Sum(nil)[:4]
}

// commands returns the shell commands that install the libraries beside a copy of the driver.
func (l libraries) commands(t testing.TB, driver string) (commands []string) {
	has := func(name string) bool {
		_, err := os.Stat(filepath.Join(driver, name))
		return err == nil
	}
	add := func(isNeeded bool, command string) {
		if isNeeded {
			commands = append(commands, command)
		}
	}
	if has(pom) {
		needs.Programs(t, "mvn", "javac")
	}
	add(l.conda != "", fmt.Sprintf(`'%s/scripts/conda.sh' "$PWD/runtime" %s`, root, l.conda))
	add(has(requirements), "python3 -m pip install --no-deps -r "+requirements)
	add(l.pip != "", "python3 -m pip install --no-deps --target . "+l.pip)
	add(l.npm != "" || has(nodePackage), "npm install --prefix . --no-audit --no-fund --ignore-scripts "+l.npm)
	add(has(pom), "mvn -q -B dependency:copy-dependencies -DoutputDirectory=.")
	add(has(pom), "javac -Xlint:all,-path,-classfile -Werror *.java")
	add(has(goSource), "go mod init driver && go get "+l.goModules+" && go build -mod=mod -o runtime/bin/driver")
	return commands
}

func mustRun(t testing.TB, dir string, env []string, command ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%q: %v\n%s", command, err, output)
	}
}
