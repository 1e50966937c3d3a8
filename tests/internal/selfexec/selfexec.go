// Package selfexec starts the test binary again, so that a test can run a failing test or a
// command line without building a program.
package selfexec

import (
	"bytes"
	"os"
	"os/exec"
	"slices"
	"syscall"
	"testing"

	"github.com/holdfast-io/holdfast/internal/system/child"
)

// Result is what a child process has left.
type Result struct {
	Code           int
	Stdout, Stderr string
}

// Output returns both streams.
func (r Result) Output() string { return r.Stdout + r.Stderr }

// isolated keeps a child from saving plans in the source tree and from reporting to a CI service.
var isolated = []string{"HOLDFAST_TESTDATA=off", "GITHUB_ACTIONS=", "GITHUB_STEP_SUMMARY="}

// Run runs the test binary in dir with additional environment variables, and logs its CPU time.
func Run(t *testing.T, dir string, env []string, args ...string) Result {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), self, args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, &stdout, &stderr
	cmd.Env = slices.Concat(cmd.Environ(), isolated, env)
	done, err := child.Start(cmd, syscall.SIGKILL)
	if err != nil {
		t.Fatal(err)
	}
	<-done
	state := cmd.ProcessState
	t.Logf("exit code %d after %.2f CPU seconds", state.ExitCode(), (state.UserTime() + state.SystemTime()).Seconds())
	return Result{Code: state.ExitCode(), Stdout: stdout.String(), Stderr: stderr.String()}
}
