// Package hosted runs a Go lock in copies of this program, in virtual time. It is for the locks that a synctest bubble
// cannot run or repeat: those that hold a mutex across a call, dial an address themselves, share goroutines at package
// level, or depend on the order of maps and of select.
//
// Each lock object of a run has a child process, which the locks of one manager share. In the simulator a proxy stands
// in for it, and passes on each call of the lock and of its leases, so that the workload and the checks see no
// difference.
//
// A few runs at the start decide whether a lock needs processes. If a later run stalls in the bubble, only that run is
// repeated in processes. The runs in which a client's clock jumps use processes too, if the lock sends the result of
// time.Now to its servers.
package hosted

import (
	"context"
	"os"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
)

// Command starts a child, which must call [Main] or [Exec].
type Command struct {
	// Args follow the path of this program.
	Args []string
	Dir  string
	// Env is all of the child's environment, apart from the settings of the runtime.
	Env []string
}

// With returns a lock whose simulated clients can also run as children of this program. The simulator chooses for each
// run; see [impl.Spec.NeedsProcesses]. On real servers it is the given lock.
func With(lock impl.Spec, command Command) impl.Spec {
	inProcess, children := lock.New, &children{command: command}
	lock.Prepare = children.prepare
	if lock.Store == string(cluster.Etcd) {
		lock.NeedsProcesses = "etcd's client repeats its runs only there"
	}
	lock.New = func(env impl.Env) (impl.Lock, error) {
		if env.Context != nil {
			if host := cluster.HostOf(env.Context); host.Virtual() && host.HasProcesses {
				return open(children, env, host)
			}
		}
		return inProcess(env)
	}
	return lock
}

// argument precedes the lock's name in the command line of a child.
const argument = "holdfast-hosted-lock"

// Arguments returns the [Command.Args] of a child that calls [Main] with the name.
func Arguments(name string) []string { return []string{argument, name} }

// Environment returns the variables that a user's lock may read. It omits those that differ between a test and its
// replay, because they would change the child's allocations, and with them the order of its goroutines.
func Environment() []string {
	return slices.DeleteFunc(os.Environ(), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		return strings.HasPrefix(name, "HOLDFAST_") || slices.Contains([]string{"_", "OLDPWD", "SHLVL"}, name)
	})
}

// Main calls [Exec] if this process is the child of the named lock, and otherwise returns. A package of built-in locks
// calls it from init, so that every program with the lock can be its child, even a test.
func Main(name string, build impl.New) {
	if slices.Equal(os.Args[1:], Arguments(name)) {
		Exec(build)
	}
}

// Exec serves a lock on the standard streams, and exits when the input ends.
func Exec(build impl.New) {
	out := os.Stdout
	os.Stdout = os.Stderr // the lock may print
	// The goroutine of init is locked to its thread, so each of its turns would cost two switches.
	done := make(chan struct{})
	go func() {
		defer close(done)
		serve(context.Background(), build, standardInput(), out)
	}()
	<-done
	os.Exit(0)
}
