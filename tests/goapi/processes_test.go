//go:build linux && integration

package goapi

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl/basic"
	"github.com/holdfast-io/holdfast/impl/redlock"
	"github.com/holdfast-io/holdfast/impl/reference"
	"github.com/holdfast-io/holdfast/impl/rwlock"
	"github.com/holdfast-io/holdfast/impl/semaphore"
	"github.com/holdfast-io/holdfast/impl/thirdparty/rueidislock"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// guardedLock holds its mutex across its calls to Redis, and takes only an address if byAddress is set.
type guardedLock struct {
	*redis.Client
	env   holdfast.Env
	flaws flaws
	mu    sync.Mutex
	turns int
}

type flaws struct{ byAddress, deletesBlindly, keepsMutex, panics, leaks, spins, expiresByOwnClock bool }

type guardedLease struct {
	*guardedLock
	token string
}

func guarded(f flaws) func(holdfast.Env) (holdfast.Lock, error) {
	return func(env holdfast.Env) (holdfast.Lock, error) {
		options := env.Nodes[0].Options()
		if f.byAddress {
			options = &redis.Options{Addr: env.Nodes[0].Addr}
		}
		options.MaxRetries = -1
		return &guardedLock{Client: redis.NewClient(options), env: env, flaws: f}, nil
	}
}

func (l *guardedLock) Acquire(ctx context.Context) (holdfast.Lease, error) {
	l.mu.Lock() // the waiter
	defer l.mu.Unlock()
	token, expiry := rand.Text(), redis.SetArgs{Mode: "NX", TTL: l.env.TTL}
	if l.flaws.expiresByOwnClock {
		expiry = redis.SetArgs{Mode: "NX", ExpireAt: time.Now().Add(l.env.TTL + time.Second)}
	}
	switch err := l.SetArgs(ctx, l.env.Name, token, expiry).Err(); {
	case errors.Is(err, redis.Nil):
		return nil, holdfast.ErrNotObtained.With(err)
	case err != nil:
		return nil, err
	}
	for l.flaws.spins {
		l.turns++
	}
	if l.flaws.leaks {
		go func() { select {} }()
	}
	return guardedLease{l, token}, nil
}

func (l guardedLease) Release(ctx context.Context) error {
	const script = `return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("DEL", KEYS[1]) or 0`
	l.mu.Lock()
	command := []any{"EVAL", script, 1, l.env.Name, l.token}
	if l.flaws.deletesBlindly {
		command = []any{"DEL", l.env.Name}
	}
	deleted, err := l.Do(context.WithoutCancel(ctx), command...).Int() // the release
	if err == nil && deleted == 0 {
		if l.flaws.panics {
			panic("the lease is gone")
		}
		if l.flaws.keepsMutex {
			return holdfast.ErrNotHeld
		}
		err = holdfast.ErrNotHeld
	}
	l.mu.Unlock()
	return err
}

func running(build func(holdfast.Env) (holdfast.Lock, error), scenarios ...string) holdfast.Config {
	return holdfast.Config{New: build, Scenarios: scenarios, Seeds: 1}
}

const lockVariable = "LOCK_UNDER_TEST"

var locksInProcesses = map[string]holdfast.Config{
	"mutex":                running(guarded(flaws{}), "calm", "threads-at-once"),
	"address":              running(guarded(flaws{byAddress: true}), "calm", "short-patience"),
	"blind":                running(guarded(flaws{byAddress: true, deletesBlindly: true}), "slow-work"),
	"deadlock":             running(guarded(flaws{byAddress: true, keepsMutex: true}), "slow-work"),
	"panic":                running(guarded(flaws{byAddress: true, panics: true}), "slow-work"),
	"leak":                 running(guarded(flaws{byAddress: true, leaks: true}), "calm"),
	"deadlock in a bubble": running(guarded(flaws{keepsMutex: true}), "slow-work"),
	"spin":                 running(guarded(flaws{byAddress: true, spins: true}), "calm"),
	"own clock":            running(ownClock, "client-clock-back"),
	"basic":                running(basic.New, "calm", "slow-work", "threads-at-once", "release-fails"),
	"reference": running(reference.New,
		"extend-too-late", "partition-holder", "kleppmann-fencing", "short-patience"),
	"redlock":      running(redlock.New, "majority-down", "crash-restart-amnesia"),
	"rwlock":       running(rwlock.New, "readers-and-writers"),
	"semaphore":    running(semaphore.New, "permits"),
	"rueidislock":  running(rueidislock.New, "calm"),
	"within":       {New: guarded(flaws{byAddress: true}), Within: "testdata/long-pause.yaml"},
	"random":       running(guarded(flaws{byAddress: true, deletesBlindly: true}), "testdata/random.yaml"),
	"quick search": {New: guarded(flaws{byAddress: true})},
}

// ownClock has no mutex to contend for, so only a jump of its clock needs a process.
func ownClock(env holdfast.Env) (holdfast.Lock, error) {
	return unshared{env}, nil
}

type unshared struct{ env holdfast.Env }

func (u unshared) Acquire(ctx context.Context) (holdfast.Lease, error) {
	lock, _ := guarded(flaws{expiresByOwnClock: true})(u.env)
	context.AfterFunc(u.env.Context, func() { _ = lock.(*guardedLock).Close() })
	return lock.Acquire(ctx)
}

func TestLockInProcesses(t *testing.T) {
	c, ok := locksInProcesses[os.Getenv(lockVariable)]
	if !ok {
		c, ok = locksInUse[os.Getenv(lockVariable)]
	}
	if !ok {
		needs.NotApplicable(t, "other tests run it")
	}
	t.TempDir() // which a client cannot remove
	holdfast.TestWith(t, c)
}

// testLock returns the output of a lock's test, and whether it has passed.
func testLock(t *testing.T, name string, environment []string, flags ...string) (string, bool) {
	t.Helper()
	needs.Programs(t, "cc")
	cmd := exec.Command(os.Args[0], append([]string{"-test.run=^TestLockInProcesses$", "-test.short"}, flags...)...)
	temporary := t.TempDir()
	cmd.Env = slices.Concat(os.Environ(), []string{lockVariable + "=" + name, "TMPDIR=" + temporary}, environment)
	out, err := cmd.CombinedOutput()
	if left, _ := os.ReadDir(temporary); len(left) > 0 {
		t.Errorf("it has left %v", left)
	}
	return string(out), err == nil
}

// lineOf returns the position in this file of the line that ends with a comment.
func lineOf(t *testing.T, comment string) string {
	t.Helper()
	source, err := os.ReadFile("processes_test.go")
	before, _, found := strings.Cut(string(source), "// "+comment+"\n")
	if err != nil || !found {
		t.Fatalf("no line has the comment %q: %v", comment, err)
	}
	return "processes_test.go:" + strconv.Itoa(strings.Count(before, "\n")+1)
}

func TestLocksThatTheBubbleCannotRun(t *testing.T) {
	const notice = "each client runs as a process in virtual time, because "
	for _, c := range []struct {
		lock   string
		passes bool
		prints []string
	}{
		{"mutex", true, []string{notice, "waits for a mutex"}},
		{"address", true, []string{notice + "the lock connects to a node's address"}},
		{"rueidislock", true, []string{notice + "rueidis repeats its runs only there"}},
		{"quick search", true, []string{"a failed acquire leaves the lock taken", "calls tried in"}},
		{"within", false, []string{"UNSAFE"}},
		{"random", false, []string{"BUG  release deletes another client's lock"}},
		{"blind", false, []string{"BUG  release deletes another client's lock", lineOf(t, "the release")}},
		{"deadlock", false, []string{"BUG  the lock hangs", "[sync.Mutex.Lock]", lineOf(t, "the waiter")}},
		{"panic", false, []string{"BUG  the lock panics", "the lease is gone"}},
		{"leak", false, []string{"BUG  a goroutine of the lock keeps running"}},
		{"deadlock in a bubble", false, []string{"BUG  the lock hangs", lineOf(t, "the waiter")}},
		{"spin", false, []string{"UNKNOWN", "busy loop"}},
		{"own clock", false, []string{"BUG  the lock's key expires immediately when a client's clock jumps"}},
	} {
		t.Run(c.lock, func(t *testing.T) {
			t.Parallel()
			out, passed := testLock(t, c.lock, nil)
			isMissing := func(text string) bool { return !strings.Contains(out, text) }
			if passed != c.passes || slices.ContainsFunc(c.prints, isMissing) {
				t.Errorf("passed: %t, want %t with %q:\n%s", passed, c.passes, c.prints, out)
			}
		})
	}
}

var findingLine = regexp.MustCompile(`(?m)^(holdfast: \S+|BUG|AVAILABILITY|LIMIT) .*`)

func TestProcessesGiveTheFindingsOfTheBubble(t *testing.T) {
	for _, lock := range []string{"basic", "reference", "redlock", "rwlock", "semaphore"} {
		t.Run(lock, func(t *testing.T) {
			t.Parallel()
			inBubble, _ := testLock(t, lock, nil)
			inProcesses, _ := testLock(t, lock, []string{"HOLDFAST_PROCESSES=1"})
			want, got := findingLine.FindAllString(inBubble, -1), findingLine.FindAllString(inProcesses, -1)
			isForced := strings.Contains(inProcesses, "HOLDFAST_PROCESSES is set")
			if len(want) == 0 || !slices.Equal(got, want) || !isForced {
				t.Errorf("in the bubble:\n%s\nin processes:\n%s", inBubble, inProcesses)
			}
		})
	}
}

func TestAReplayInProcessesHasTheSameHistory(t *testing.T) {
	var histories []string
	for _, environment := range [][]string{nil, {"HOLDFAST_SEED=1"}, {"HOLDFAST_COPIES=off"}} {
		dir := t.TempDir()
		out, _ := testLock(t, "blind", environment, "-test.artifacts", "-test.outputdir="+dir)
		_, report, _ := strings.Cut(out, "Report: ")
		report, _, _ = strings.Cut(report, "\n")
		history, err := os.ReadFile(filepath.Join(filepath.Dir(report), "history.jsonl"))
		if err != nil {
			t.Fatalf("%v in\n%s", err, out)
		}
		histories = append(histories, string(history))
	}
	if len(slices.Compact(histories)) != 1 {
		t.Error("the histories differ")
	}
}

func TestWithoutACompilerTheResultIsUnknown(t *testing.T) {
	empty := t.TempDir()
	out, passed := testLock(t, "address", []string{"PATH=" + empty, "CC=", "XDG_CACHE_HOME=" + empty, "TMPDIR=" + empty})
	if passed || !strings.Contains(out, "UNKNOWN") || !strings.Contains(out, "C compiler") {
		t.Errorf("passed: %t\n%s", passed, out)
	}
}
