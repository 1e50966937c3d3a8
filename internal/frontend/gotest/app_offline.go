package gotest

import (
	"context"
	"fmt"
	"net/http/httptrace"
	"runtime"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/engine"
	"github.com/holdfast-io/holdfast/internal/system/offline"
)

// Two things keep the functions of [Check] from servers that the test has not named:
//
//   - The filter of package offline, which is installed in the test's process. In a child process, the functions could
//     not share variables with the test, and the child's cleanup might drop the database of the parent.
//   - Their context, which stops a dial on every system. Drivers for SQL and HTTP pass it on, but go-redis does not.
//
// Without the filter, the search also stops as soon as it shows that the workers reach no server through holdfast.

const connectionAdvice = "Use AppEnv.Redis or AppEnv.Options for Redis. " +
	"Name any other server in App.Real, and connect through AppEnv.Dial"

// guard returns a function that can connect only to the named servers.
func (s *appServers) guard(f runner.Func) runner.Func { return s.stopDials(f, s.isNamed) }

// guardWorker is [appServers.guard] with a context that stops every dial, because a worker's own connection gets no
// faults.
func (s *appServers) guardWorker(f runner.Func) runner.Func {
	return s.stopDials(f, func(string) bool { return false })
}

func (s *appServers) stopDials(f runner.Func, allows func(address string) bool) runner.Func {
	onConnect := func(network, address string) {
		if allows(address) || strings.HasPrefix(network, "udp") { // such as DNS
			return
		}
		s.refuse(address)
		runtime.Goexit() // the hook cannot return an error
	}
	return func(ctx context.Context, env runner.Env) error {
		offline.Confine(offline.Policy{Allows: s.isNamed, Blocked: s.block})
		return f(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{ConnectStart: onConnect}), env)
	}
}

func (s *appServers) isNamed(address string) bool { return s.named[address] != "" }

// refuse records the first connection that was stopped.
func (s *appServers) refuse(address string) { s.refused.CompareAndSwap(nil, &address) }

// block is [appServers.refuse] for a connection whose run will never end.
func (s *appServers) block(address string) {
	s.refuse(address)
	select {
	case s.blocked <- struct{}{}:
	default:
	}
}

// checkConnections returns an error if the application may use a server that the test has not named.
func (s *appServers) checkConnections() error {
	if address := s.refused.Load(); address != nil {
		return fmt.Errorf("UNKNOWN: a function of the App connects to %s by itself, which was refused. %s",
			*address, connectionAdvice)
	}
	return s.checkReached()
}

// guardedSubject starts no run once [appServers.checkConnections] fails, and abandons a run that is blocked.
type guardedSubject struct {
	engine.Subject
	servers *appServers
	// stop cancels the context of the search.
	stop context.CancelFunc
}

// Execute implements [engine.Subject].
func (g guardedSubject) Execute(ctx context.Context, r engine.Request) engine.Result {
	if g.servers.checkConnections() == nil {
		done := make(chan engine.Result, 1)
		go func() { done <- g.Subject.Execute(ctx, r) }() // nobody waits for a run that is blocked
		select {
		case result := <-done:
			return result
		case <-g.servers.blocked:
		}
	}
	g.stop()
	return engine.Result{Run: g.Crashed(r, context.Canceled)}
}
