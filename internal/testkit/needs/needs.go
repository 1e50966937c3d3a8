// Package needs lets a test declare what it needs besides Go: programs, servers, Docker
// or time. The test runner, internal/cmd/testrun, selects tests by these declarations
// and names those that it left out.
package needs

import (
	"context"
	"flag"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"
)

// Environment variables that select tests.
const (
	// GoOnlyEnv set to 1 skips the tests that need more than Go, even where it is installed.
	GoOnlyEnv = "HOLDFAST_GO_ONLY"
	// WithoutDockerEnv set to 1 deselects the tests that need a Docker engine.
	WithoutDockerEnv = "HOLDFAST_WITHOUT_DOCKER"
	// BusyEnv set to 1 skips the tests that call [Alone]. The runner sets it while it runs
	// several packages at a time.
	BusyEnv = "HOLDFAST_BUSY"
)

// IdleMachine is the value of [AttrDeferred] for a test that [Alone] skipped.
const IdleMachine = "needs an idle machine"

// Keys of the test attributes ([testing.T.Attr]) that the runner reads. The value is the reason.
const (
	// AttrDeferred marks a test that is skipped now and belongs to "make integration".
	AttrDeferred = "deferred"
	// AttrShortened marks a test that did only part of its work.
	AttrShortened = "shortened"
	// AttrDeselected marks a test that CI leaves out on purpose.
	AttrDeselected = "deselected"
	// AttrSkipsAllowed marks a test whose subtests may be skipped.
	AttrSkipsAllowed = "skips-allowed"
	// AttrReport is a line that the runner prints even if the test passes.
	AttrReport = "report"
)

func skip(t testing.TB, key, reason string) {
	t.Helper()
	t.Attr(key, strings.Join(strings.Fields(reason), " ")) // an attribute is a single line
	t.Skip(reason)
}

// Integration skips the test in "make test", which uses nothing but Go.
func Integration(t testing.TB) {
	t.Helper()
	if os.Getenv(GoOnlyEnv) == "1" {
		skip(t, AttrDeferred, "needs more than Go")
	}
}

// Met declares an [Integration] test; err is the result of looking for what it needs, and
// may be nil. An error skips the test, or fails it if CI=true.
func Met(t testing.TB, err error) {
	t.Helper()
	Integration(t)
	switch {
	case err != nil && os.Getenv("CI") == "true":
		t.Fatal(err)
	case err != nil:
		t.Skip(err)
	}
}

// Programs is [Met] for programs on the PATH.
func Programs(t testing.TB, names ...string) {
	t.Helper()
	for _, name := range names {
		_, err := exec.LookPath(name)
		Met(t, err)
	}
}

// Docker is [Met] for a Docker engine with the default image. Pass container.Available;
// it is not called if the test is deselected.
func Docker(t testing.TB, available func(ctx context.Context, image string) error) {
	t.Helper()
	Integration(t)
	if os.Getenv(WithoutDockerEnv) == "1" {
		skip(t, AttrDeselected, "needs Docker, and "+WithoutDockerEnv+"=1")
	}
	Met(t, available(t.Context(), ""))
}

// Slow skips the test with -short, and so in "make test".
func Slow(t testing.TB, why string) {
	t.Helper()
	if testing.Short() {
		t.Log(why)
		skip(t, AttrDeferred, "slow")
	}
}

// Alone declares a test whose result depends on real time. "make integration" runs it
// after the tests of all other packages have ended.
func Alone(t testing.TB) {
	t.Helper()
	if os.Getenv(BusyEnv) == "1" {
		skip(t, AttrDeferred, IdleMachine)
	}
}

// Short is [testing.Short] for a test that does less work instead of skipping.
// "make integration" runs such a test again in full.
func Short(t testing.TB) bool {
	if testing.Short() {
		t.Attr(AttrShortened, "shortened")
	}
	return testing.Short()
}

// Long reports whether sweeps are to run in full, as in "make long".
func Long() bool { return os.Getenv("HOLDFAST_LONG") == "1" }

// LongOnly deselects the test everywhere but in "make long".
func LongOnly(t testing.TB, why string) {
	t.Helper()
	if !Long() {
		t.Log(why)
		skip(t, AttrDeselected, `only in "make long"`)
	}
}

// NotApplicable deselects a test that cannot apply here, whatever is installed.
func NotApplicable(t testing.TB, why string) {
	t.Helper()
	skip(t, AttrDeselected, why)
}

// AllowSkips declares that skipped subtests of t are an expected result, such as a
// scenario that holdfast.Test cannot judge.
func AllowSkips(t testing.TB, why string) { t.Attr(AttrSkipsAllowed, why) }

// Within holds an operation in real time to a limit, but only in "make long", which is for
// an idle machine. Elsewhere it is a watchdog that allows half a minute more.
func Within(t testing.TB, what string, took, limit time.Duration) {
	t.Helper()
	if !Long() {
		limit += 30 * time.Second
	}
	if took > limit {
		t.Errorf("%s took %v, want at most %v", what, took, limit)
	}
}

// Watch starts measuring how late timers fire in this process. The returned function
// stops the measurement and returns the longest stall. The end of the test stops it too.
func Watch(t testing.TB) (worst func() time.Duration) {
	const nap = 5 * time.Millisecond
	over, late := make(chan struct{}), make(chan time.Duration)
	go func() {
		lag := time.Duration(0)
		for {
			began := time.Now()
			select {
			case <-over:
				late <- lag
				return
			case <-time.After(nap):
				lag = max(lag, time.Since(began)-nap)
			}
		}
	}()
	worst = sync.OnceValue(func() time.Duration {
		close(over)
		return <-late
	})
	t.Cleanup(func() { worst() })
	return worst
}

// FixedSeed makes the property tests of package rapid repeatable, so that one change
// gives one result: -rapid.seed and -rapid.checks explore further, and so does [Long],
// with other seeds and thirty times as many checks.
func FixedSeed(t testing.TB) {
	t.Helper()
	seed, checks := flag.Lookup("rapid.seed"), flag.Lookup("rapid.checks")
	oldSeed, oldChecks := seed.Value.String(), checks.Value.String()
	_ = flag.Set("rapid.nofailfile", "true") // the seed is fixed, or known
	t.Cleanup(func() {
		_ = seed.Value.Set(oldSeed)
		_ = checks.Value.Set(oldChecks)
	})
	if Long() {
		_ = checks.Value.Set("3000")
		return
	}
	if oldSeed == "0" && oldChecks == "100" { // both at their defaults
		_ = seed.Value.Set("1")
		_ = checks.Value.Set("100")
	}
}
