package gotest

import (
	"os"
	"slices"
	"strings"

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

// withProcesses is [WithProcesses] for a test binary.
func withProcesses(lock impl.Spec, this call) impl.Spec {
	// Most flags of go test name temporary files, which would make the children of two tests differ.
	args := slices.DeleteFunc(workerArgs(this.test, ""), func(arg string) bool {
		return strings.HasPrefix(arg, "-test.") && !strings.HasPrefix(arg, "-test.short")
	})
	args = append([]string{"-test.run=" + pattern(this.test), "-test.timeout=0"}, args...)
	return WithProcesses(lock, args, hostedVariable+"="+this.String(), workerVariable+"=none")
}

// execIfHosted serves the lock, and never returns, if this process is a simulated client of this call.
func execIfHosted(this call, build impl.New) {
	if os.Getenv(hostedVariable) == this.String() {
		hosted.Exec(build)
	}
}
