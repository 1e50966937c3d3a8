// Package hosted runs a Go lock in a copy of this program, for a lock whose client cannot run in a
// synctest bubble, such as etcd's. gRPC depends on the order of maps, of select and of goroutines, which only the
// virtual time of a whole process makes reproducible.
//
// The child speaks the adapter protocol, with three additions that keep the lock's contract:
//
//	release LEASE TIMEOUT_MS   a release has a deadline, as an acquire does; -1 means none
//	no CODE TEXT               an error keeps its [impl.Code], whether it is definite or not
//	0 cancel N                 may follow every call
//
// Package adapter has the parent's side.
package hosted

import (
	"os"
	"strings"

	"github.com/holdfast-io/holdfast/impl"
)

// argument precedes the lock's name in the command line of a child.
const argument = "holdfast-hosted-lock"

// NoDeadline is the timeout of a call whose context has no deadline.
const NoDeadline = "-1"

// Command returns the command line of a child that runs the named lock.
func Command(name string) ([]string, error) {
	self, err := os.Executable()
	return []string{self, argument, name}, err
}

// Environment is all that a child inherits. Other variables would change its allocations, and so the
// order of its goroutines. A collection would do the same with the length of the program's path.
func Environment() []string {
	return []string{"GOMAXPROCS=1", "GOGC=off", "GOMEMLIMIT=256MiB", "TZ=UTC"}
}

// Main serves the lock and exits if this process is its child, and otherwise returns. The package that offers
// the lock calls it from init, so that every program with the lock can be its child, even a test.
func Main(name string, build impl.New) {
	if len(os.Args) != 3 || os.Args[1] != argument || os.Args[2] != name {
		return
	}
	// The goroutine of init is locked to its thread, so each of its turns would cost two switches.
	done := make(chan struct{})
	go func() {
		defer close(done)
		Serve(build, standardInput(), os.Stdout)
	}()
	<-done
	os.Exit(0)
}

// encodeError returns the text of the answer "no".
func encodeError(err error) string {
	return string(impl.Classify(err).Code) + " " + strings.ReplaceAll(err.Error(), "\n", "; ")
}

// DecodeError returns the lock's error from the text of the answer "no".
func DecodeError(text string) error {
	code, text, _ := strings.Cut(text, " ")
	return lockError{text: text, class: &impl.Error{Code: impl.Code(code)}}
}

type lockError struct {
	text  string
	class *impl.Error
}

func (e lockError) Error() string { return e.text }
func (e lockError) Unwrap() error { return e.class }
