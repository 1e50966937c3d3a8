package gotest

import (
	"flag"
	"os"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/hosted"
)

// hostedVariable holds the call for which a process is a simulated client.
const hostedVariable = "HOLDFAST_TEST_CLIENT"

// WithProcesses returns a lock whose simulated clients can be copies of this program, which get args.
func WithProcesses(lock impl.Spec, args []string, env ...string) impl.Spec {
	if lock.NeedsServers {
		return lock
	}
	if enabled(processesVariable) {
		lock.NeedsProcesses = processesVariable + " is set"
	}
	return hosted.With(lock, hosted.Command{Args: args, Dir: startDir, Env: append(hosted.Environment(), env...)})
}

// ReplayPrefix returns what must precede a command so that its clients run where those of this process do. The other
// reasons for processes are found again by probing.
func ReplayPrefix() string {
	if enabled(processesVariable) {
		return processesVariable + "=1 "
	}
	return ""
}

// withProcesses is [WithProcesses] for a test binary. Its clients are killed before their cleanups, so they get a
// temporary directory that the test removes.
func withProcesses(lock impl.Spec, this call, tempDir string) impl.Spec {
	args := append([]string{"-test.run=" + pattern(this.test), "-test.timeout=0"}, ownArgs(os.Args[1:])...)
	return WithProcesses(lock, args, hostedVariable+"="+this.String(), workerVariable+"=none", "TMPDIR="+tempDir)
}

// clientDirVariable passes that directory to the workers.
const clientDirVariable = "HOLDFAST_TEST_CLIENT_DIR"

func clientDir(t *testing.T) string {
	if dir := os.Getenv(clientDirVariable); dir != "" {
		return dir
	}
	return t.TempDir()
}

// ownArgs returns the arguments without the flags of package testing, apart from -short. Most of those name temporary
// files, which would make the clients of two tests differ.
func ownArgs(args []string) (own []string) {
	for i := 0; i < len(args); i++ {
		name, _, hasValue := strings.Cut(strings.TrimLeft(args[i], "-"), "=")
		f := flag.Lookup(name)
		if !strings.HasPrefix(args[i], "-") || f == nil {
			return append(own, args[i:]...)
		}
		first := i
		if boolean, ok := f.Value.(interface{ IsBoolFlag() bool }); !hasValue && !(ok && boolean.IsBoolFlag()) {
			i = min(i+1, len(args)-1)
		}
		if !strings.HasPrefix(name, "test.") || name == "test.short" {
			own = append(own, args[first:i+1]...)
		}
	}
	return own
}

// execIfHosted serves the lock, and never returns, if this process is a simulated client of this call.
func execIfHosted(this call, build impl.New) {
	if os.Getenv(hostedVariable) == this.String() {
		hosted.Exec(build)
	}
}
