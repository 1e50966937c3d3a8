package gotest

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http/httptrace"
	"os"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/frontend/appsearch"
	"github.com/holdfast-io/holdfast/internal/lock/harness/play"
	"github.com/holdfast-io/holdfast/internal/system/offline"
)

// The functions of [Check] run in the test's process, where a filter would stay for the user's other tests. Two things
// keep them off the real network instead:
//
//   - The first runs are rehearsed in a child process, which has the filter.
//   - In every run, their context stops a dial. go-redis does not pass that context on, but drivers for SQL and HTTP do.
//
// Without a rehearsal, the search also stops as soon as it shows that the workers reach no server through holdfast.

const (
	// rehearsedRuns covers the runs without faults, and the first faults.
	rehearsedRuns = 30
	// rehearsalTimeout ends a child whose test waits for something that its parent holds.
	rehearsalTimeout = 2 * time.Minute
)

// blockedPrefix precedes the address of a blocked connection in the output of a rehearsal.
const blockedPrefix = "holdfast has blocked a connection to "

var blockedLine = regexp.MustCompile(blockedPrefix + "(.+)")

// filteredLine is in the output of a rehearsal that has the filter.
const filteredLine = "holdfast filters the connections"

const connectionAdvice = "Use AppEnv.Redis or AppEnv.Options for Redis. " +
	"Name any other server in App.Real, and connect through AppEnv.Dial"

func refusedConnection(address string) error {
	return fmt.Errorf("UNKNOWN: a function of the App connects to %s by itself, which was refused. %s",
		address, connectionAdvice)
}

// rehearsalOf returns the value of [workerVariable] in the rehearsal of a call of [Check].
func rehearsalOf(this call) string { return "rehearsal " + this.String() }

// rehearse returns an error if the first runs connect to a real server. The child repeats the test up to this call, so
// an application with real servers is not rehearsed: the child's cleanup might drop the parent's database.
func (a App) rehearse(ctx context.Context, this call) (isFiltered bool, _ error) {
	if runtime.GOOS != "linux" || len(a.Real) > 0 || isObserved() {
		return false, nil
	}
	var output strings.Builder
	cmd := workerCommand(this, "")
	cmd.Env = append(cmd.Env, workerVariable+"="+rehearsalOf(this))
	cmd.Stdout, cmd.ExtraFiles, cmd.WaitDelay = &output, nil, time.Second
	if err := cmd.Start(); err != nil {
		return false, fmt.Errorf("%w; set %s=1 to do without a child process", err, inProcessVariable)
	}
	ctx, cancel := context.WithTimeout(ctx, rehearsalTimeout)
	defer cancel()
	context.AfterFunc(ctx, func() { _ = cmd.Process.Kill() }) // it has usually exited
	_ = cmd.Wait()                                            // any other failure shows again in this process
	if found := blockedLine.FindStringSubmatch(output.String()); found != nil {
		return true, refusedConnection(found[1])
	}
	return strings.Contains(output.String(), filteredLine), nil
}

// serveRehearsal is the child's side of [App.rehearse]. It ends the test.
func (a App) serveRehearsal(t *testing.T) {
	offline.Dedicate()
	offline.Enforce()
	if !offline.IsEnforced() { // the runs would only add to the writes
		t.SkipNow()
	}
	fmt.Fprintln(os.Stdout, filteredLine)
	play.Silence()
	runs := 0
	ctx, execution := stopWhen(t.Context(), a.execution(&appServers{}), func() bool { runs++; return runs > rehearsedRuns })
	done := make(chan struct{})
	go func() { // it never ends if a connection is blocked
		defer close(done)
		appsearch.Test(ctx, a.search(), execution, func(string) {})
	}()
	select {
	case address := <-offline.Blocked():
		fmt.Fprintln(os.Stdout, blockedPrefix+address)
	case <-done:
	}
	t.SkipNow()
}

// stopWhen returns a context for a search with the returned execution. It is canceled before the first run for which
// isOver is true.
func stopWhen(ctx context.Context, e app.Execution, isOver func() bool) (context.Context, app.Execution) {
	ctx, cancel := context.WithCancel(ctx)
	subject := e.Engine.Subject.(app.Subject)
	build := subject.Build
	subject.Build = func(ctx context.Context, options json.RawMessage) (*runner.App, error) {
		if isOver() {
			cancel()
			return nil, context.Canceled
		}
		return build(ctx, options)
	}
	e.Engine.Subject = subject
	return ctx, e
}

// guard returns a function whose context stops the dials of package net, except those to the named servers.
func (s *appServers) guard(f runner.Func) runner.Func { return s.stopDials(f, s.named) }

// guardWorker is [appServers.guard] without that exception, because a worker's own connection gets no faults.
func (s *appServers) guardWorker(f runner.Func) runner.Func { return s.stopDials(f, nil) }

func (s *appServers) stopDials(f runner.Func, allowed map[string]string) runner.Func {
	onConnect := func(network, address string) {
		if _, isAllowed := allowed[address]; isAllowed || strings.HasPrefix(network, "udp") { // such as DNS
			return
		}
		s.refused.CompareAndSwap(nil, &address)
		runtime.Goexit() // the hook cannot return an error
	}
	return func(ctx context.Context, env runner.Env) error {
		return f(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{ConnectStart: onConnect}), env)
	}
}

// checkRefused returns an error if a dial was stopped.
func (s *appServers) checkRefused() error {
	if address := s.refused.Load(); address != nil {
		return refusedConnection(*address)
	}
	return nil
}
