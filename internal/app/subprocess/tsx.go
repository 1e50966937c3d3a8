package subprocess

import (
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
)

var (
	// tsxSocket is where the loader of tsx looks for its launcher, which it does not need.
	tsxSocket  = regexp.MustCompile(`/tsx-\w+/\d+\.pipe$`)
	scriptFile = regexp.MustCompile(`^[^-].*\.[cm]?[jt]sx?$`)
)

// withoutTsxLauncher turns "tsx FILE" into the command that it would start as a child, because a
// copy is one process. Any other command is returned unchanged.
func withoutTsxLauncher(args []string) []string {
	if len(args) < 2 || filepath.Base(args[0]) != "tsx" || !scriptFile.MatchString(args[1]) {
		return args
	}
	launcher := args[0]
	for _, resolve := range []func(string) (string, error){exec.LookPath, filepath.Abs, filepath.EvalSymlinks} {
		var err error
		if launcher, err = resolve(launcher); err != nil {
			return args
		}
	}
	loader := url.URL{Scheme: "file", Path: filepath.Join(filepath.Dir(launcher), "loader.mjs")}
	// Old versions lack this directory, and their loader may need another flag.
	if _, err := os.Stat(filepath.Join(filepath.Dir(launcher), "esm", "api")); err != nil {
		return args
	}
	return append([]string{"node", "--import", loader.String()}, args[1:]...)
}
