//go:build integration || race

// Package datarace tests what go test -race reports about a lock. It is a package of its own, because a build with the
// race detector is slow.
package datarace

import (
	"context"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/basic"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/race"
)

// rotating changes an order that all its calls share. It does not wait between the steps, so no history shows harm.
type rotating struct {
	holdfast.Lock
	isGuarded bool
	mu        sync.Mutex
	order     []int
}

func (l *rotating) Acquire(ctx context.Context) (holdfast.Lease, error) {
	l.rotate()
	return l.Lock.Acquire(ctx)
}

func (l *rotating) rotate() {
	if l.isGuarded {
		l.mu.Lock()
		defer l.mu.Unlock()
	}
	l.order = append(l.order[1:], l.order[0]) // the race
}

func (l *rotating) Close() error { return l.Lock.(*basic.Lock).Close() }

const lockVariable = "LOCK_UNDER_TEST"

func TestLock(t *testing.T) {
	name := os.Getenv(lockVariable)
	if name == "" {
		needs.NotApplicable(t, "another test runs it")
	}
	holdfast.TestWith(t, holdfast.Config{Seeds: 1, New: func(env impl.Env) (holdfast.Lock, error) {
		inner, err := basic.New(env)
		return &rotating{Lock: inner, isGuarded: name == "guarded", order: []int{1, 2, 3}}, err
	}})
}

func TestADataRaceIsAFinding(t *testing.T) {
	if !race.Enabled {
		needs.NotApplicable(t, "it needs the race detector")
	}
	source, err := os.ReadFile("datarace_test.go")
	if err != nil {
		t.Fatal(err)
	}
	before, _, _ := strings.Cut(string(source), "// the race\n")
	line := "datarace_test.go:" + strconv.Itoa(strings.Count(before, "\n")+1) + " (*rotating).rotate"
	for lock, want := range map[string][]string{
		"guarded":   {"PASSED no bugs found (1 run)"},
		"unguarded": {"BUG the lock has a data race", line + " and a", line + " use the same", " -race "},
	} {
		cmd := exec.Command(os.Args[0], "-test.run=^TestLock$/^threads-at-once$", "-test.short")
		cmd.Env = append(os.Environ(), lockVariable+"="+lock)
		out, err := cmd.CombinedOutput()
		flat := strings.Join(strings.Fields(string(out)), " ")
		isMissing := func(text string) bool { return !strings.Contains(flat, text) }
		if (err == nil) != (lock == "guarded") || slices.ContainsFunc(want, isMissing) {
			t.Errorf("%s: %v, want %q in:\n%s", lock, err, want, out)
		}
	}
}
