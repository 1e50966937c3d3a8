package goapi

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/basic"
	mistaken "github.com/holdfast-io/holdfast/impl/mutants/reference"
	"github.com/holdfast-io/holdfast/impl/reentrant"
	"github.com/holdfast-io/holdfast/impl/reference"
	"github.com/holdfast-io/holdfast/impl/semaphore"
	"github.com/holdfast-io/holdfast/impl/thirdparty/redislock"
	"github.com/holdfast-io/holdfast/impl/unruly"
	"github.com/holdfast-io/holdfast/internal/testkit/race"
)

// usual is the test of a user, with a lock that does what Go code usually does.
type usual struct {
	name string
	test func(t *testing.T)
	// passes, or says all of these and nothing of those.
	passes      bool
	says, never []string
	// looks is a line that go test must read, or it would take an old result from its cache.
	looks string
}

// meddling is a lock with something done before each acquire.
func meddling(build impl.New, before func(context.Context, holdfast.Env) error) func(holdfast.Env) (holdfast.Lock, error) {
	return func(env holdfast.Env) (holdfast.Lock, error) {
		lock, err := build(env)
		return &meddler{Lock: lock, env: env, before: before}, err
	}
}

type meddler struct {
	holdfast.Lock
	env    holdfast.Env
	before func(context.Context, holdfast.Env) error
}

func (m *meddler) Acquire(ctx context.Context) (holdfast.Lease, error) {
	if err := m.before(ctx, m.env); err != nil {
		return nil, err
	}
	return m.Lock.Acquire(ctx)
}

func (m *meddler) Close() error { return m.Lock.(io.Closer).Close() }

func untidy(env holdfast.Env) (holdfast.Lock, error) {
	return mistaken.New(env, mistaken.Mistakes{NoCleanUp: true})
}

type mute struct{}

func (mute) Acquire(context.Context) (holdfast.Lease, error) { return nil, nil }

// What a package has for all its locks.
var (
	closing = make(chan struct{})
	lazily  sync.Once
	lazy    chan struct{}
	asked   = make(chan chan struct{})
	started sync.Once
	loaded  sync.Once
)

// waitOn waits a little for a channel.
func waitOn(c <-chan struct{}) error {
	select {
	case <-c:
		return errors.New("closed")
	case <-time.After(time.Millisecond):
		return nil
	}
}

// gentle scenarios break nothing.
var gentle = []string{"calm", "slow-links"}

// runsScript runs a script by its hash before each acquire, and loads it when once does.
func runsScript(once func(load func())) func(holdfast.Env) (holdfast.Lock, error) {
	script := redis.NewScript("return 1")
	return meddling(basic.New, func(ctx context.Context, env holdfast.Env) error {
		c := redis.NewClient(env.Nodes[0].Options())
		defer c.Close()
		once(func() { script.Load(ctx, c) })
		return script.EvalSha(ctx, c, nil).Err()
	})
}

var usuals = []usual{
	{
		name: "a script that is loaded once per process",
		test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: runsScript(loaded.Do)})
		},
		passes: true,
	},
	{
		name: "a script that is never loaded",
		test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: runsScript(func(func()) {})})
		},
		says: []string{"UNKNOWN", "NOSCRIPT"},
	},
	{
		name: "another store without real servers",
		test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Suite: holdfast.SuiteAuto, New: basic.New, Store: "etcd"})
		},
		says: []string{"set Config.Servers to servers.Real()"}, never: []string{"VIOLATION"},
	},
	{
		name: "an end that moves on without a renewal",
		test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: []string{"pause-at-work"}, New: func(env holdfast.Env) (holdfast.Lock, error) {
				return mistaken.New(env, mistaken.Mistakes{FlagOnly: true})
			}})
		},
		says: []string{"validity: too-late, exclusion: overrun"},
	},
	{
		name: "nothing is cleaned up",
		test: func(t *testing.T) { holdfast.Test(t, holdfast.SuiteLease, untidy) },
		says: []string{"orphans: orphan"},
	},
	{
		name: "and cannot be by an owner that is a connection",
		test: func(t *testing.T) {
			holdfast.Test(t, holdfast.SuiteLease, func(env holdfast.Env) (holdfast.Lock, error) {
				c := env.Nodes[0].Client(env.Nodes[0].Options())
				defer c.Close()
				c.ClientID(env.Context)
				return untidy(env)
			})
		},
		passes: true,
	},
	{
		name: "a lost key is told at the end of the lease",
		test: func(t *testing.T) {
			holdfast.Test(t, holdfast.SuiteLease, func(env holdfast.Env) (holdfast.Lock, error) {
				return mistaken.New(env, mistaken.Mistakes{RefusalIsAnError: true})
			})
		},
		passes: true,
	},
	{
		name: "a loss notice, and no renewal",
		test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: []string{"slow-work"}, New: func(env holdfast.Env) (holdfast.Lock, error) {
				lock, err := basic.New(env)
				return neverTelling{lock}, err
			}})
		},
		says: []string{"exclusion: overrun", "the holder is never notified that it lost the lock"},
	},
	{
		name: "a baseline in a folder that is not there",
		test: func(t *testing.T) {
			t.Setenv("HOLDFAST_ACCEPT", "1")
			holdfast.TestWith(t, holdfast.Config{Scenarios: []string{"slow-work"}, New: basic.New, Baseline: filepath.Join(t.TempDir(), "testdata", "accepted.json")})
		},
		passes: true,
		says:   []string{"accepted.json: findings accepted: 1, new: 1"},
	},
	{
		name:   "a sound lease passes auto, and its limits are printed",
		test:   func(t *testing.T) { holdfast.Test(t, holdfast.SuiteAuto, redislock.New) },
		passes: true,
		says:   []string{"PASSED  no bugs found", "AVAILABILITY  a failed acquire leaves the lock taken", "LIMIT         no renewal", "NOT TESTED    failover", "--- PASS: TestUsual/slow-work"},
		never:  []string{"VIOLATION", "SKIP"},
	},
	{
		name: "FailOn raises the threshold",
		test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: []string{"slow-work"}, FailOn: holdfast.SeverityAvailability, New: basic.New})
		},
		passes: true,
		says:   []string{"LIMIT         no renewal"},
	},
	{
		name: "FailOn lowers the threshold",
		test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Suite: holdfast.SuiteAuto, Seeds: 1, FailOn: holdfast.SeverityAvailability, New: redislock.New})
		},
		says: []string{"AVAILABILITY  a failed acquire leaves the lock taken", "VIOLATION orphans: orphan", "--- PASS: TestUsual/slow-work"},
	},
	{
		name: "an unknown severity",
		test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Suite: holdfast.SuiteAuto, FailOn: "bugs", New: basic.New})
		},
		says: []string{`Config.FailOn is "bugs": use one of ["bug" "availability" "limit"]`},
	},
	{
		name: "a hundred permits",
		test: func(t *testing.T) {
			holdfast.Test(t, holdfast.SuiteLease, func(env holdfast.Env) (holdfast.Lock, error) {
				return semaphore.NewWithSettings(env, semaphore.Settings{Permits: 100})
			})
		},
		says: []string{"100 permits", "at most 29"}, never: []string{"RUN FAILED"},
	},
	{
		name: "nil for no",
		test: func(t *testing.T) {
			holdfast.Test(t, holdfast.SuiteLease, func(holdfast.Env) (holdfast.Lock, error) { return mute{}, nil })
		},
		says: []string{"neither a lease nor an error"}, never: []string{"goroutine"},
	},
	{
		name: "an object as the owner",
		test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: []string{"shared-lock-object"}, Reentrant: true, New: reentrant.New})
		},
		says: []string{"two threads that share a lock object"},
	},
	{
		name: "a lease by the time of day",
		test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: []string{"client-clock-back"}, New: func(env holdfast.Env) (holdfast.Lock, error) {
				return mistaken.New(env, mistaken.Mistakes{TimeOfDay: true})
			}})
		},
		says: []string{"overrun", "monotonic"},
	},
	{
		name: "a channel of the package",
		test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: meddling(reference.New, func(context.Context, holdfast.Env) error { return waitOn(closing) })})
		},
		says:  []string{"usual_test.go:", "waits on a channel that was created outside the run: create it in New, or derive it from env.Context"},
		never: []string{"hang", "panic"},
	},
	{
		name: "a channel that the first run makes",
		test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: meddling(reference.New, func(context.Context, holdfast.Env) error {
				lazily.Do(func() { lazy = make(chan struct{}) })
				return waitOn(lazy)
			})})
		},
		passes: true,
	},
	{
		name: "the test's context",
		test: func(t *testing.T) {
			ctx := t.Context()
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: meddling(reference.New, func(context.Context, holdfast.Env) error { return waitOn(ctx.Done()) })})
		},
		passes: true,
	},
	{
		name: "the client's context",
		test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: meddling(reference.New, func(_ context.Context, env holdfast.Env) error { return waitOn(env.Context.Done()) })})
		},
		passes: true,
	},
	{
		name: "a goroutine of the package",
		test: func(t *testing.T) {
			started.Do(func() {
				go func() {
					for answer := range asked {
						answer <- struct{}{}
					}
				}()
			})
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: meddling(reference.New, func(context.Context, holdfast.Env) error {
				answer := make(chan struct{})
				asked <- answer
				<-answer
				return nil
			})})
		},
		says:  []string{"usual_test.go:", "uses a channel or a timer of the run in a goroutine that was started outside it: start the goroutine in New"},
		never: []string{"lock panicked"},
	},
	{
		name: "t.Fatal in New",
		test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: func(holdfast.Env) (holdfast.Lock, error) {
				t.Fatal("no config file")
				return nil, nil
			}})
		},
		says:  []string{"the lock could not be built: it called t.Fatal", "no config file"},
		never: []string{"nil pointer", "=== RUN   TestUsual\n=== RUN"},
	},
	{
		name: "a panic in a goroutine",
		test: func(t *testing.T) {
			for _, u := range unruly.All() {
				if u.Name == "panics-in-background" {
					holdfast.TestWith(t, holdfast.Config{Scenarios: []string{"calm", "node-refuses", "slow-links"}, New: u.New})
				}
			}
		},
		says: []string{
			"--- PASS: TestUsual/calm", "--- FAIL: TestUsual/node-refuses", "--- PASS: TestUsual/slow-links",
			"The lock panicked", "assignment to entry in nil map", "unruly.go:",
		},
	},
	{
		name: "an exit",
		test: func(t *testing.T) {
			t.Run("exits", func(t *testing.T) {
				holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: meddling(basic.New, func(context.Context, holdfast.Env) error { os.Exit(3); return nil })})
			})
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: basic.New})
		},
		says: []string{"--- FAIL: TestUsual/exits", "The lock ended the process with exit status 3", "--- PASS: TestUsual/calm"},
	},
	{
		name: "a lease that ends with its context",
		test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: func(env holdfast.Env) (holdfast.Lock, error) {
				lock, err := basic.New(env)
				return bound{lock}, err
			}})
		},
		says: []string{"the lease ended when Acquire returned, because the context passed to Acquire is canceled then", "env.Context"},
	},
	{
		name: "a lease that says that it ends with its context",
		test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: func(env holdfast.Env) (holdfast.Lock, error) {
				lock, err := basic.New(env)
				return telling{lock}, err
			}})
		},
		says: []string{"the lease ended when Acquire returned, because the context passed to Acquire is canceled then"},
	},
	{
		name: "printing",
		test: func(t *testing.T) {
			fmt.Println("before")
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: meddling(reference.New, func(context.Context, holdfast.Env) error { fmt.Println("I am asked"); return nil })})
		},
		passes: true,
		says:   []string{"I am asked"},
		never:  []string{"PASS\nPASS"}, // of a child
	},
	{
		name: "a variable of the environment",
		test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: func(env holdfast.Env) (holdfast.Lock, error) {
				_ = os.Getenv("HOLDFAST_OF_THE_LOCK")
				return reference.New(env)
			}})
		},
		passes: true,
		looks:  "getenv HOLDFAST_OF_THE_LOCK",
	},
	{
		name: "several calls",
		test: func(t *testing.T) {
			for _, name := range []string{"one", "two (2)", "two (2)"} {
				t.Run(name, func(t *testing.T) {
					holdfast.TestWith(t, holdfast.Config{Scenarios: gentle, New: reference.New})
					holdfast.TestWith(t, holdfast.Config{Scenarios: []string{"slow-work"}, New: basic.New})
				})
			}
		},
		says: []string{
			"--- PASS: TestUsual/one/calm", "--- FAIL: TestUsual/one/slow-work", "--- FAIL: TestUsual/two_(2)#01/slow-work",
			`HOLDFAST_SEED=1 go test -run '^TestUsual$/^two_\(2\)#01$/^slow-work$' -v -artifacts github.com/holdfast-io/holdfast/tests/goapi`,
		},
	},
	{
		name: "math/rand/v2",
		test: func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{Scenarios: []string{"slow-work"}, New: meddling(basic.New, func(context.Context, holdfast.Env) error {
				time.Sleep(rand.N(100 * time.Millisecond))
				return nil
			})})
		},
		says: []string{"This run is not reproducible", "math/rand/v2"},
	},
}

// bound is a lock whose leases go when the context of Acquire does, and tell nobody.
type bound struct{ holdfast.Lock }

func (b bound) Acquire(ctx context.Context) (holdfast.Lease, error) {
	lease, err := b.Lock.Acquire(ctx)
	if err == nil {
		context.AfterFunc(ctx, func() { _ = lease.Release(context.WithoutCancel(ctx)) })
	}
	return lease, err
}

// telling is the same, and its leases tell.
type telling struct{ holdfast.Lock }

func (b telling) Acquire(ctx context.Context) (holdfast.Lease, error) {
	lease, err := b.Lock.Acquire(ctx)
	return tellingLease{lease, ctx}, err
}

// neverTelling has leases whose notice never comes.
type neverTelling struct{ holdfast.Lock }

func (b neverTelling) Acquire(ctx context.Context) (holdfast.Lease, error) {
	lease, err := b.Lock.Acquire(ctx)
	return tellingLease{lease, context.Background()}, err
}

type tellingLease struct {
	holdfast.Lease
	ctx context.Context
}

func (l tellingLease) Lost() <-chan struct{} { return l.ctx.Done() }

// usualVariable picks the one that TestUsual is in a process of its own.
const usualVariable = "HOLDFAST_USUAL"

// TestUsual: what Go code usually does works in a lock under test, or its author is told
// what to change.
func TestUsual(t *testing.T) {
	race.Never(t, "runs that follow one another")
	if name := os.Getenv(usualVariable); name != "" {
		for _, u := range usuals {
			if u.name == name {
				u.test(t)
			}
		}
		return
	}
	for _, u := range usuals {
		t.Run(u.name, func(t *testing.T) {
			log := filepath.Join(t.TempDir(), "log")
			cmd := exec.Command(os.Args[0], "-test.run=^TestUsual$", "-test.v=true", "-test.testlogfile="+log)
			cmd.Env = append(os.Environ(), usualVariable+"="+u.name)
			text, err := cmd.CombinedOutput()
			out := string(text)
			if passed := err == nil; passed != u.passes {
				t.Errorf("passed: %v", passed)
			}
			for _, want := range u.says {
				if !strings.Contains(out, want) {
					t.Errorf("%q is missing", want)
				}
			}
			for _, bad := range u.never {
				if regexp.MustCompile(`\b` + regexp.QuoteMeta(bad)).MatchString(out) {
					t.Errorf("it says %q", bad)
				}
			}
			if looked, err := os.ReadFile(log); err != nil || !strings.Contains(string(looked), u.looks) {
				t.Errorf("%q is not in the log for go test (%v)", u.looks, err)
			}
			if t.Failed() {
				t.Logf("%.12000s", out)
			}
		})
	}
}
