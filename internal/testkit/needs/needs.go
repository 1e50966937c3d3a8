// Package needs lets a test declare what it needs besides Go: programs, servers or Docker.
// Such a test is in a file with the build tag of its tier: integration, realtime or long.
package needs

import (
	"context"
	"flag"
	"hash/crc32"
	"os"
	"os/exec"
	"sync"
	"testing"
	"time"
)

// withoutDockerEnv set to 1 skips the tests that need a Docker engine.
const withoutDockerEnv = "HOLDFAST_WITHOUT_DOCKER"

// Every test that runs a program imports this package. Its migrations must neither use nor fill the developer's cache.
func init() { _ = os.Setenv("HOLDFAST_DATABASE_CACHE", "off") } // the name is valid

// Met declares that a test needs more than Go; err is the result of looking for it. What is
// missing fails the test, since a skipped test would look like a pass.
func Met(t testing.TB, err error) {
	t.Helper()
	if !tagged {
		t.Fatal(`this test needs more than Go: move it to a file with "//go:build integration"`)
	}
	if err != nil {
		t.Fatalf("%v (make install-test-tools installs what the tests need)", err)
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
// it is not called if the test is skipped.
func Docker(t testing.TB, available func(ctx context.Context, image string) error) {
	t.Helper()
	if os.Getenv(withoutDockerEnv) == "1" {
		t.Skip("needs Docker, and " + withoutDockerEnv + "=1")
	}
	Met(t, available(t.Context(), ""))
}

// MayUseDocker reports whether tests of this tier may call a Docker engine.
func MayUseDocker() bool { return tagged && os.Getenv(withoutDockerEnv) != "1" }

// Long reports whether searches are to run in full, as with the build tag long.
func Long() bool { return long }

// LongOnly skips a costly test or row of a table unless the build tag long is set.
func LongOnly(t testing.TB, why string) {
	t.Helper()
	if !long {
		t.Skip(`only in "make long": ` + why)
	}
}

// Sampled skips all but about one in n rows of a large and costly table, unless the build tag long is set. A row's
// name decides, so the sample is the same every time.
func Sampled(t testing.TB, n uint32) {
	t.Helper()
	if crc32.ChecksumIEEE([]byte(t.Name()))%n != 0 {
		LongOnly(t, "the other tiers run a sample of this table")
	}
}

// NotApplicable skips a test that cannot apply here, whatever is installed.
func NotApplicable(t testing.TB, why string) {
	t.Helper()
	t.Skip(why)
}

// Within limits the real time of an operation in "make long", which is for an idle machine. In the
// other tiers it does nothing, so the test must also assert something that is true at any speed.
func Within(t testing.TB, what string, took, limit time.Duration) {
	t.Helper()
	if long && took > limit {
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
