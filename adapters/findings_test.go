package adapters_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/adapter"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/reports"
)

// finding is one of docs/findings/redis-libraries.md. What it shows is a violation, as "check: kind", or
// words in the error of a call.
type finding struct{ file, scenario, shows string }

var findings = []finding{
	{redisPy, "findings/set-reply-lost.yaml", "liveness: no-grant"},
	{redisPy, "findings/release-reply-lost.yaml", "LockNotOwnedError"},
	{"python/redis-py-asyncio.yaml", "findings/set-reply-lost.yaml", "liveness: no-grant"},
	{sharedRedisPy, "findings/task-outlives-lease.yaml", "exclusion: broken"},
	{"python/python-redis-lock.yaml", "holder-dies", "liveness: no-grant"},
	{"python/redlock-py.yaml", "findings/one-node-down.yaml", "MultipleRedlockException"},
	{redlock, "findings/one-node-down.yaml", "liveness: no-grant"},
	{"node/node-redlock-5.yaml", "findings/long-wait.yaml", "validity: over-at-grant"},
	{"node/node-redlock-5.yaml", "findings/tied-vote.yaml", "it has not answered release"},
	{"node/node-redlock-5.yaml", "pause-at-work", "unable to achieve a quorum"},
	{"node/redis-semaphore-mutex.yaml", "partition-holder", "exclusion: overrun"},
	{"node/redis-semaphore-mutex.yaml", "findings/set-reply-lost.yaml", "liveness: no-grant"},
	{"ruby/ruby-redis.yaml", "findings/set-reply-lost.yaml", "liveness: no-grant"},
	{watchdog, "findings/script-reply-lost.yaml", "orphans: orphan"},
	{watchdog, "pause-at-work", "not locked by current thread"},
	{"java/redisson-fair.yaml", "findings/waiter-dies.yaml", "held by somebody else"},
	{"java/redisson-fair.yaml", "slow-work", "order: overtaken"},
	{"java/shedlock.yaml", "findings/delete-sent-twice.yaml", "exclusion: broken"},
	{"java/shedlock.yaml", "pause-at-work", "ownership: foreign-delete"},
	{"java/spring-integration.yaml", "findings/release-reply-lost.yaml", "ConcurrentModificationException"},
	{"java/spring-integration-renewal.yaml", "findings/release-refused.yaml", "orphans: kept-alive"},
	{"java/redisson-semaphore.yaml", "permits-client-clock", "exclusion: broken"},
	{"node/redis-semaphore.yaml", "permits-client-clock", "exclusion: broken"},
	{redlock, "client-clock-back", "exclusion: overrun"},
	{"python/redlock-py.yaml", "client-clock-back", "exclusion: overrun"},
}

// simOnly have a fault that real servers cannot be told to have.
var simOnly = []string{"findings/release-refused.yaml", "permits-client-clock", "client-clock-back"}

func (f finding) name() string {
	return strings.NewReplacer("findings/", "", ".yaml", "", "/", ".").Replace(f.file + "," + f.scenario)
}

// shownIn plays the finding in a world.
func (f finding) shownIn(t *testing.T, world string) reports.Run {
	t.Helper()
	r, h := playIn(t, world, scenario(t, f.scenario), load(t, f.file))
	said := func(e history.Event) bool { return e.Op != nil && strings.Contains(e.Op.Error, f.shows) }
	if !slices.Contains(violations(r), f.shows) && !slices.ContainsFunc(h.Events, said) {
		t.Errorf("%s does not show %q: %s %q", world, f.shows, r.Verdict, violations(r))
	}
	return r
}

// TestFindingsHold in the simulator, and the page has the command of each.
func TestFindingsHold(t *testing.T) {
	libraries(t)
	page, err := os.ReadFile("../docs/findings/redis-libraries.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range findings {
		t.Run(f.name(), func(t *testing.T) {
			if command := "holdfast run " + f.scenario + " --lock " + f.file; !strings.Contains(string(page), command) {
				t.Errorf("the page does not have %s", command)
			}
			if strings.HasPrefix(f.file, "java/spring") {
				needs.LongOnly(t, "these JVMs take long to warm up")
			}
			f.shownIn(t, "sim")
		})
	}
}

// TestRedisPyRetriesOnlyWithItsConstructor: the two findings about commands that are sent again
// hold for Redis(host, port). A client from Redis.from_url does not retry.
func TestRedisPyRetriesOnlyWithItsConstructor(t *testing.T) {
	libraries(t)
	page, err := os.ReadFile("../docs/findings/redis-libraries.md")
	if err != nil {
		t.Fatal(err)
	}
	for row := range strings.Lines(string(page)) {
		if strings.HasPrefix(row, "| redis-py |") && strings.Contains(row, "reply-lost.yaml") && !strings.Contains(row, "Redis.from_url") {
			t.Errorf("this row does not name the constructor: %s", row)
		}
	}
	const fromURL = "import redis, runpy; url = redis.Redis.from_url; " +
		"redis.Redis = lambda host, port: url(f'redis://{host}:{port}'); runpy.run_path('redis_py.py', run_name='__main__')"
	for _, name := range []string{"findings/set-reply-lost.yaml", "findings/release-reply-lost.yaml"} {
		f := load(t, redisPy)
		f.Command, f.WarmUp = []string{"python3", "-c", fromURL}, false
		_, h := playIn(t, "sim", scenario(t, name), f)
		failed := func(with string) bool {
			return slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Op != nil && strings.Contains(e.Op.Error, with) })
		}
		if !failed("ConnectionError") || failed("LockNotOwnedError") {
			t.Errorf("%s: want a ConnectionError and no LockNotOwnedError", name)
		}
	}
}

// TestFindingsInFreshProcesses: no finding comes of copying a process.
func TestFindingsInFreshProcesses(t *testing.T) {
	libraries(t)
	needs.LongOnly(t, "starts every program afresh")
	t.Setenv(adapter.CopiesVariable, "off")
	for _, f := range findings {
		t.Run(f.name(), func(t *testing.T) { f.shownIn(t, "sim") })
	}
}

// TestFindingsOnRealServers: no finding comes of the simulator.
func TestFindingsOnRealServers(t *testing.T) {
	realServers(t)
	for _, f := range findings {
		t.Run(f.name(), func(t *testing.T) {
			if slices.Contains(simOnly, f.scenario) {
				needs.NotApplicable(t, "only the simulator has this fault")
			}
			t.Parallel()
			f.shownIn(t, "process")
		})
	}
}

// TestACallThatGoesOnIsNoLeftover: python-redis-lock still waits when holdfast has given up on its
// answer. What it sends then is not of an earlier hold.
func TestACallThatGoesOnIsNoLeftover(t *testing.T) {
	libraries(t)
	if found := violations(run(t, "python/python-redis-lock.yaml", "slow-work", 1)); len(found) > 0 {
		t.Errorf("it is accused of %q", found)
	}
}
