package confirm

import (
	"fmt"
	"path"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/engine/blame"
	"github.com/holdfast-io/holdfast/internal/system/goroutines"
)

// callStack is the frames in a lock's code that sent a command, innermost first.
type callStack []frame

// frame is a line in a function.
type frame struct {
	// File is never a path on this machine. In the program's module it is relative to that
	// module; in a dependency it starts with the repository's name: "redsync/mutex.go".
	File string
	Line int
	// Func is without its package: "(*Lock).Release".
	Func string
}

// String formats the frame as in "payouts.go:142 (*Lock).Release".
func (f frame) String() string { return fmt.Sprintf("%s:%d %s", f.File, f.Line, f.Func) }

func (t callStack) strings() []string {
	var all []string
	for _, f := range t {
		all = append(all, f.String())
	}
	return all
}

// hooks prefixes the go-redis functions that call a user's hooks. A hook sees every outgoing
// command, so its frames do not identify the sender.
const hooks = "(*hooksMixin)."

// call is a frame of a stack with its package.
type call struct {
	pkg string
	frame
}

// resolve returns the calls of a stack, up to where the harness called the lock.
func resolve(frames []runtime.Frame) []call {
	var calls []call
	for _, f := range frames {
		pkg, name := goroutines.Split(f.Function)
		if blame.IsLockCaller(pkg) {
			break
		}
		calls = append(calls, call{pkg, frame{File: path.Base(f.File), Line: f.Line, Func: name}})
	}
	return calls
}

// lockFrames returns the calls that are the lock's code: those in the repository own, which
// has the lock's constructor, and those in dependencies other than the Redis client.
//
//	bufio.(*Writer).Flush              standard library
//	go-redis/internal/pool.WithWriter  the client: the first package that writes and is public
//	go-redis.(*Client).Process         the client
//	redsync/redis/goredis.SetNX        a driver: not the package that the dependency was entered by
//	redsync.(*Mutex).acquire           the lock
//	orders.(*adapter).Acquire          the lock's adapter
func (p program) lockFrames(calls []call, own string) callStack {
	entry := map[string]string{} // by repository
	for _, c := range calls {
		entry[p.repositoryOf(c.pkg)] = c.pkg
	}
	var all callStack
	client := ""
	for _, c := range calls {
		repository := p.repositoryOf(c.pkg)
		switch {
		case strings.HasPrefix(c.Func, hooks):
			all = nil
		case client == "" && strings.HasSuffix(c.Func, ".Write"): // a wrapper of the connection
		case repository == own:
			if client == "" {
				client = c.pkg // the lock speaks the protocol itself
			}
			c.File = p.packageDir(c.pkg) + c.File
			all = append(all, c.frame)
		case !strings.Contains(repository, "."): // the standard library
		case repository == blame.Repository && !blame.IsBuiltinLock(c.pkg):
		case client == "":
			// A goroutine that waits for a reply of go-redis may be looking for a push message.
			if !strings.Contains(c.pkg+"/", "/internal/") && !strings.HasSuffix(c.pkg, "/push") {
				client = c.pkg
			}
		case c.pkg != client && c.pkg == entry[repository]:
			dir := majorVersion.ReplaceAllString(strings.TrimPrefix(c.pkg, repository)+"/", "/")
			c.File = path.Base(repository) + dir + c.File
			all = append(all, c.frame)
		}
	}
	return all
}

var majorVersion = regexp.MustCompile(`/v[0-9]+/`)

// withoutHelpers returns each stack from the line that best identifies its command: the innermost call that is
// not a helper through which all commands go.
func withoutHelpers(callers map[int]callStack) map[int]callStack {
	var shared callStack
	first := true
	for _, t := range callers {
		if first {
			shared, first = slices.Clone(t), false
		}
		shared = slices.DeleteFunc(shared, func(f frame) bool { return !slices.Contains(t, f) })
	}
	all := make(map[int]callStack, len(callers))
	for i, t := range callers {
		all[i] = t[max(0, slices.IndexFunc(t, func(f frame) bool { return !slices.Contains(shared, f) })):]
	}
	return all
}

// line returns the file and line of the innermost frame, or "".
func (t callStack) line() string {
	if len(t) == 0 {
		return ""
	}
	return fmt.Sprintf("%s:%d", t[0].File, t[0].Line)
}
