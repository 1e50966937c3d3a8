//go:build linux && integration

package goapi

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl/basic"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/scripted"
)

// manager serves all names of a client. If it forgets, it releases its latest grant, whatever its name.
type manager struct {
	client  *redis.Client
	ttl     time.Duration
	forgets bool
	latest  grant
	closed  chan struct{}
}

type grant struct {
	*manager
	name, token string
}

type managedLock struct {
	*manager
	name string
}

func managed(forgets bool) holdfast.Config {
	return holdfast.Config{New: func(env holdfast.Env) (holdfast.Lock, error) {
		client := redis.NewClient(env.Nodes[0].Options())
		m := &manager{client: client, ttl: env.TTL, forgets: forgets, closed: make(chan struct{})}
		return m.ForName(env.Name)
	}}
}

func (m *manager) ForName(name string) (holdfast.Lock, error) { return managedLock{m, name}, nil }

// Close panics if it is called for each name.
func (m *manager) Close() error {
	close(m.closed)
	return m.client.Close()
}

func (l managedLock) Acquire(ctx context.Context) (holdfast.Lease, error) {
	g := grant{l.manager, l.name, rand.Text()}
	switch isGranted, err := l.client.SetNX(ctx, g.name, g.token, l.ttl).Result(); {
	case err != nil:
		return nil, err
	case !isGranted:
		return nil, holdfast.ErrNotObtained
	}
	l.latest = g
	return g, nil
}

func (g grant) Release(ctx context.Context) error {
	if g.forgets && g.latest.name != g.name {
		g = g.latest
	}
	isDeleted, err := g.client.Eval(ctx, scripted.DeleteOwn, []string{g.name}, g.token).Bool()
	if err == nil && !isDeleted {
		return holdfast.ErrNotHeld
	}
	return err
}

// quorumLock counts its votes in the lock object if sharesVotes is set, which only threads can show.
type quorumLock struct {
	env         holdfast.Env
	nodes       []*redis.Client
	sharesVotes bool
	votes       int
}

type quorumLease struct {
	*quorumLock
	token string
	until time.Time
}

const baselineVariable = "BASELINE_UNDER_TEST"

func onQuorum(sharesVotes bool) holdfast.Config {
	build := func(env holdfast.Env) (holdfast.Lock, error) {
		l := &quorumLock{env: env, sharesVotes: sharesVotes}
		for _, node := range env.Nodes {
			options := node.Options()
			options.ContextTimeoutEnabled, options.MaxRetries, options.DialerRetries = true, -1, 1
			l.nodes = append(l.nodes, redis.NewClient(options))
		}
		return l, nil
	}
	return holdfast.Config{New: build, SilentRelease: true, Seeds: 1, Baseline: os.Getenv(baselineVariable)}
}

// ask runs a script on each node, and adds the successes to count.
func (s quorumLease) ask(script string, count *int) {
	for _, node := range s.nodes {
		ctx, cancel := context.WithTimeout(context.Background(), s.env.TTL/15)
		yes, _ := node.Eval(ctx, script, []string{s.env.Name}, s.token, s.env.TTL.Milliseconds()).Int()
		cancel()
		*count += yes
	}
}

func (l *quorumLock) Acquire(ctx context.Context) (holdfast.Lease, error) {
	lease, votes := quorumLease{l, rand.Text(), time.Now().Add(l.env.TTL * 98 / 100)}, new(int)
	if l.sharesVotes {
		l.votes, votes = 0, &l.votes
	}
	lease.ask(scripted.SetNX, votes)
	if *votes > len(l.nodes)/2 && time.Now().Before(lease.until) {
		return lease, nil
	}
	return nil, errors.Join(holdfast.ErrNotObtained, lease.Release(ctx))
}

func (l *quorumLock) Close() (err error) {
	for _, node := range l.nodes {
		err = errors.Join(err, node.Close())
	}
	return err
}

func (s quorumLease) Until() time.Time { return s.until }

func (s quorumLease) Release(context.Context) error {
	s.ask(scripted.DeleteOwn, new(int))
	return nil
}

// locksInUse are further locks of [TestLockInProcesses].
var locksInUse = map[string]holdfast.Config{
	"manager":           managed(false),
	"forgetful manager": managed(true),
	"no manager":        {New: basic.New},
	"quorum":            onQuorum(false),
	"shared votes":      onQuorum(true),
}

// expectOutput fails unless the test of a lock has the given result, and has printed all texts.
func expectOutput(t *testing.T, out string, hasPassed, passes bool, texts ...string) {
	t.Helper()
	flat := strings.Join(strings.Fields(out), " ")
	isMissing := func(text string) bool { return !strings.Contains(flat, text) }
	if hasPassed != passes || slices.ContainsFunc(texts, isMissing) {
		t.Errorf("passed: %t, want %t with %q:\n%s", hasPassed, passes, texts, out)
	}
}

func TestTheSuiteHoldsTwoNamesOfAManager(t *testing.T) {
	const scenario = "-test.run=^TestLockInProcesses$/^two-names$"
	for _, environment := range [][]string{nil, {"HOLDFAST_PROCESSES=1"}} {
		out, passed := testLock(t, "manager", environment, scenario, "-test.v")
		expectOutput(t, out, passed, true, "--- PASS: TestLockInProcesses/two-names")
		out, passed = testLock(t, "forgetful manager", environment, scenario)
		expectOutput(t, out, passed, false, "BUG", "--- FAIL: TestLockInProcesses/two-names")
	}
}

func TestOnlyALockWithoutAManagerListsItAsNotTested(t *testing.T) {
	for lock, want := range map[string]bool{"manager": false, "no manager": true} {
		out, _ := testLock(t, lock, nil)
		if !strings.Contains(out, "NOT TESTED") || strings.Contains(out, "several names in one manager") != want {
			t.Errorf("%s:\n%s", lock, out)
		}
	}
}

func TestThreadsShareAQuorumLock(t *testing.T) {
	run := func(lock string, environment ...string) (string, bool) {
		const scenario = "-test.run=^TestLockInProcesses$/^quorum-threads$"
		return testLock(t, lock, environment, scenario, "-test.short=false", "-test.v")
	}
	out, passed := run("quorum")
	expectOutput(t, out, passed, true, "--- PASS: TestLockInProcesses/quorum-threads")
	out, passed = run("shared votes")
	expectOutput(t, out, passed, false, "exclusion: broken")

	path := filepath.Join(t.TempDir(), "known.json")
	if err := os.WriteFile(path, []byte(`{"schema": "holdfast/baseline/v1", "findings": []}`), 0o600); err != nil {
		t.Fatal(err)
	}
	baseline := baselineVariable + "=" + path
	out, passed = run("shared votes", baseline)
	expectOutput(t, out, passed, true, "quorum-threads: the baseline is older than this run")
	out, passed = run("shared votes", baseline, "HOLDFAST_ACCEPT=1")
	expectOutput(t, out, passed, true, "findings accepted")
	out, passed = run("shared votes", baseline)
	expectOutput(t, out, passed, true, "KNOWN")
}
