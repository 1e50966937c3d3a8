// Package idioms has locks and tests that do what Go code commonly does: package-level channels,
// contexts, panics, printing. Each either works under holdfast, or the report says what to change.
package idioms

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/basic"
	mutant "github.com/holdfast-io/holdfast/impl/mutants/reference"
	"github.com/holdfast-io/holdfast/impl/reentrant"
	"github.com/holdfast-io/holdfast/impl/reference"
	"github.com/holdfast-io/holdfast/impl/semaphore"
	"github.com/holdfast-io/holdfast/impl/unruly"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
)

// Entries returns the short tests, and the locks that need a whole suite.
func Entries() []known.Entry {
	return slices.Concat(known.OfKind(known.GoTest, tests), known.OfKind(known.GoLock, locks))
}

// stepOfOverlap is part of the schedule of two holders.
const stepOfOverlap = "acquires the lock while"

// available returns a test that an availability issue fails too.
func available(build impl.New) holdfast.Config {
	return holdfast.Config{FailOn: holdfast.SeverityAvailability, New: build}
}

// overrunning returns a test that fails if the lock does not renew its leases.
func overrunning(build impl.New) holdfast.Config {
	return holdfast.Config{Scenarios: []string{"slow-work"}, FailOn: holdfast.SeverityLimit, New: build}
}

var locks = []known.Entry{
	{Name: "no clean-up", Config: available(withoutCleanUp), Want: known.Want{Finding: "orphans: orphan"}, Twin: "reference"},
	{
		// An owner that is a connection cannot clean up after losing it.
		Name: "no clean-up by a connection",
		Config: available(func(env holdfast.Env) (holdfast.Lock, error) {
			c := env.Nodes[0].Client(env.Nodes[0].Options())
			defer c.Close()
			c.ClientID(env.Context)
			return withoutCleanUp(env)
		}),
	},
}

var tests = []known.Entry{
	{
		Name: "a script that is loaded once per process",
		Test: func(t *testing.T) {
			// A single run always gets the process in which the lock was probed.
			holdfast.TestWith(t, holdfast.Config{Scenarios: []string{"calm"}, New: runsScript(loaded.Do)})
		},
	},
	{
		Name: "a script that is never loaded",
		Test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: runsScript(func(func()) {})})
		},
		Want: known.Want{
			Fails:  true,
			Prints: []string{"UNKNOWN", "NOSCRIPT"},
		},
	},
	{
		Name: "a lease end that advances without a renewal",
		Test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: []string{"pause-at-work"}, New: func(env holdfast.Env) (holdfast.Lock, error) {
				return mutant.New(env, mutant.Mistakes{FlagOnly: true})
			}})
		},
		Want: known.Want{
			Fails:  true,
			Prints: []string{"validity: too-late, exclusion: overrun"},
		},
	},
	{
		Name: "a loss notice, and no renewal",
		Test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: []string{"slow-work"}, New: func(env holdfast.Env) (holdfast.Lock, error) {
				lock, err := basic.New(env)
				return neverNotifying{lock}, err
			}})
		},
		Want: known.Want{
			Fails:  true,
			Prints: []string{"exclusion: overrun", "the holder is never notified that it lost the lock"},
		},
	},
	{
		Name: "a baseline in a missing directory",
		Test: func(t *testing.T) {
			t.Setenv("HOLDFAST_ACCEPT", "1")
			holdfast.TestWith(t, holdfast.Config{
				Scenarios: []string{"slow-work"}, New: basic.New, FailOn: holdfast.SeverityLimit,
				Baseline: filepath.Join(t.TempDir(), "testdata", "accepted.json"),
			})
		},
		Want: known.Want{
			Prints: []string{"accepted.json: findings accepted: 1, new: 1", "ACCEPTED LIMIT  no renewal", stepOfOverlap},
		},
	},
	{
		Name: "a baseline that does not exist yet",
		Test: func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "accepted.json")
			holdfast.TestWith(t, holdfast.Config{Scenarios: []string{"slow-work"}, New: deleting(false), Baseline: path})
		},
		Want: known.Want{
			Fails:  true,
			Prints: []string{"BUG  release deletes", stepOfOverlap, "HOLDFAST_ACCEPT=1 to create it"},
		},
	},
	{
		Name: "a known bug at a second site",
		Test: func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "accepted.json")
			config := holdfast.Config{Baseline: path}
			t.Setenv("HOLDFAST_ACCEPT", "1")
			config.New = deleting(false)
			holdfast.TestWith(t, config)
			t.Setenv("HOLDFAST_ACCEPT", "0")
			config.New = deleting(true)
			holdfast.TestWith(t, config)
		},
		Want: known.Want{
			Fails:  true,
			Prints: []string{"ACCEPTED BUG  release deletes", "New:    The baseline accepts this only in"},
		},
	},
	{
		Name: "a design limit in a named scenario",
		Test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: []string{"slow-work"}, New: basic.New})
		},
		Want: known.Want{
			Prints: []string{"LIMIT         no renewal"},
		},
	},
	{
		Name: "an unknown severity",
		Test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{FailOn: "bugs", New: basic.New})
		},
		Want: known.Want{
			Fails:  true,
			Prints: []string{`Config.FailOn is "bugs": use one of ["bug" "availability" "limit"]`},
		},
	},
	{
		Name: "a hundred permits",
		Test: func(t *testing.T) {
			holdfast.Test(t, holdfast.SuiteAuto, func(env holdfast.Env) (holdfast.Lock, error) {
				return semaphore.NewWithSettings(env, semaphore.Settings{Permits: 100})
			})
		},
		Want: known.Want{
			Fails:  true,
			Prints: []string{"100 permits", "at most 29"},
			Omits:  []string{"RUN FAILED"},
		},
	},
	{
		Name: "nil for a refusal",
		Test: func(t *testing.T) {
			holdfast.Test(t, holdfast.SuiteAuto, func(holdfast.Env) (holdfast.Lock, error) { return nilLease{}, nil })
		},
		Want: known.Want{
			Fails:  true,
			Prints: []string{"neither a lease nor an error"},
			Omits:  []string{"goroutine"},
		},
	},
	{
		Name: "an object as the owner",
		Test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: []string{"shared-lock-object"}, Reentrant: true, New: reentrant.New})
		},
		Want: known.Want{
			Fails:  true,
			Prints: []string{"two threads that share a lock object"},
		},
	},
	{
		Name: "a lease by the time of day",
		Test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: []string{"client-clock-back"}, New: func(env holdfast.Env) (holdfast.Lock, error) {
				return mutant.New(env, mutant.Mistakes{TimeOfDay: true})
			}})
		},
		Want: known.Want{
			Fails:  true,
			Prints: []string{"overrun", "monotonic"},
		},
	},
	{
		Name: "a channel at package level",
		Test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: BeforeAcquire(reference.New, func(context.Context, holdfast.Env) error { return waitOn(closing) })})
		},
		Want: known.Want{Prints: []string{"because locks.go:", "waits on a channel that outlives a run"}},
	},
	{
		Name: "a channel that the first run makes",
		Test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: BeforeAcquire(reference.New, func(context.Context, holdfast.Env) error {
				lazily.Do(func() { lazy = make(chan struct{}) })
				return waitOn(lazy)
			})})
		},
	},
	{
		Name: "the test's context",
		Test: func(t *testing.T) {
			ctx := t.Context()
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: BeforeAcquire(reference.New, func(context.Context, holdfast.Env) error { return waitOn(ctx.Done()) })})
		},
	},
	{
		Name: "the client's context",
		Test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: BeforeAcquire(reference.New, func(_ context.Context, env holdfast.Env) error { return waitOn(env.Context.Done()) })})
		},
	},
	{
		Name: "a goroutine at package level",
		Test: func(t *testing.T) {
			started.Do(func() {
				go func() {
					for answer := range requests {
						answer <- struct{}{}
					}
				}()
			})
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: BeforeAcquire(reference.New, func(context.Context, holdfast.Env) error {
				answer := make(chan struct{})
				requests <- answer
				<-answer
				return nil
			})})
		},
		Want: known.Want{Prints: []string{"because the lock has a goroutine or a channel that outlives a run"}},
	},
	{
		Name: "t.Fatal in New",
		Test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: func(holdfast.Env) (holdfast.Lock, error) {
				t.Fatal("no config file")
				return nil, nil
			}})
		},
		Want: known.Want{
			Fails:  true,
			Prints: []string{"the lock could not be built: it called t.Fatal", "no config file"},
			Omits:  []string{"nil pointer", "=== RUN   TestCorpus\n=== RUN"},
		},
	},
	{
		Name: "a panic in a goroutine",
		Test: func(t *testing.T) {
			for _, u := range unruly.All() {
				if u.Name == "panics-in-background" {
					holdfast.TestWith(t, holdfast.Config{Scenarios: []string{"calm", "node-refuses", "slow-links"}, New: u.New})
				}
			}
		},
		Want: known.Want{
			Fails: true,
			Prints: []string{
				"--- PASS: TestCorpus/calm", "--- FAIL: TestCorpus/node-refuses", "--- PASS: TestCorpus/slow-links",
				"The lock panicked", "assignment to entry in nil map", "unruly.go:",
			},
		},
	},
	{
		Name: "an exit",
		Test: func(t *testing.T) {
			t.Run("exits", func(t *testing.T) {
				holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: BeforeAcquire(basic.New, func(context.Context, holdfast.Env) error { os.Exit(3); return nil })})
			})
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: basic.New})
		},
		Want: known.Want{
			Fails:  true,
			Prints: []string{"--- FAIL: TestCorpus/exits", "The lock ended the process with exit status 3", "--- PASS: TestCorpus/calm"},
		},
	},
	{
		Name: "a lease that ends with its context",
		Test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: func(env holdfast.Env) (holdfast.Lock, error) {
				lock, err := basic.New(env)
				return contextBound{lock}, err
			}})
		},
		Want: known.Want{
			Fails:  true,
			Prints: []string{"the lease ended when Acquire returned", "the context passed to Acquire", "env.Context"},
		},
	},
	{
		Name: "a lease that reports that it ends with its context",
		Test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: func(env holdfast.Env) (holdfast.Lock, error) {
				lock, err := basic.New(env)
				return notifying{lock}, err
			}})
		},
		Want: known.Want{
			Fails:  true,
			Prints: []string{"the lease ended when Acquire returned", "the context passed to Acquire"},
		},
	},
	{
		Name: "a renewer that ends with its context",
		Test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, Renews: true, New: newRenewingInContext})
		},
		Want: known.Want{Fails: true, Prints: []string{"or its renewal did", "env.Context"}, Omits: []string{"BUG"}},
	},
	{
		Name: "printing",
		Test: func(t *testing.T) {
			fmt.Println("before")
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: BeforeAcquire(reference.New, func(context.Context, holdfast.Env) error { fmt.Println("acquiring"); return nil })})
		},
		Want: known.Want{
			Prints: []string{"acquiring"},
			Omits:  []string{"PASS\nPASS"}, // of a child
		},
	},
	{
		Name: "an environment variable",
		Test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: func(env holdfast.Env) (holdfast.Lock, error) {
				_ = os.Getenv("LOCK_SETTING")
				return reference.New(env)
			}})
		},
		Want: known.Want{
			Logs: "getenv LOCK_SETTING",
		},
	},
	{
		Name: "several calls",
		Test: func(t *testing.T) {
			for _, name := range []string{"one", "two (2)", "two (2)"} {
				t.Run(name, func(t *testing.T) {
					holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: reference.New})
					holdfast.TestWith(t, overrunning(basic.New))
				})
			}
		},
		Want: known.Want{
			Fails: true,
			Prints: []string{
				"--- PASS: TestCorpus/one/calm", "--- FAIL: TestCorpus/one/slow-work", "--- FAIL: TestCorpus/two_(2)#01/slow-work",
				"HOLDFAST_SEED=1 go test ", `-run '^TestCorpus$/^two_\(2\)#01$/^slow-work$' -v -artifacts github.com/holdfast-io/holdfast/tests/verdicts`,
			},
		},
	},
	{
		Name: "unseeded randomness",
		Test: func(t *testing.T) {
			holdfast.TestWith(t, overrunning(BeforeAcquire(basic.New, func(context.Context, holdfast.Env) error {
				time.Sleep(rand.N(100 * time.Millisecond))
				return nil
			})))
		},
		Want: known.Want{
			Fails:  true,
			Prints: []string{"LIMIT  no renewal", "because its runs do not repeat otherwise"},
			Omits:  []string{"not reproducible"},
		},
	},
}
