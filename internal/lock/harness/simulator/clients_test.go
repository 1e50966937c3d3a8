package simulator_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/own"
	"github.com/holdfast-io/holdfast/impl/reference"
	"github.com/holdfast-io/holdfast/internal/engine/blame"
	"github.com/holdfast-io/holdfast/internal/lock/harness/play"
	"github.com/holdfast-io/holdfast/internal/lock/harness/simulator"
	"github.com/holdfast-io/holdfast/scenarios"
)

// run runs two clients for four TTLs under the given steps of a nemesis.
func run(t *testing.T, steps string, build impl.New) *play.Result {
	t.Helper()
	s, err := scenarios.Parse("test.yaml", []byte("name: test\nabout: A test.\nsource: https://example.com\ntopology: single\nclients: 2\n"+
		"workload: {hold: 0.1ttl, think: 0.1ttl}\nlength: 4ttl\nnemesis: ["+steps+"]\ncoverage: {acquires-during: 1}\n"))
	if err != nil {
		t.Fatal(err)
	}
	return play.Play(t.Context(), play.Config{Scenario: s, Lock: impl.Spec{Name: "test", New: build}, World: simulator.World{}, Seed: 1})
}

// Otherwise locks that seed a generator with the time would draw the same tokens.
func TestClientsAreBuiltAtDifferentInstants(t *testing.T) {
	seeds := map[int64]bool{}
	r := run(t, "", func(env impl.Env) (impl.Lock, error) {
		seeds[time.Now().UnixNano()] = true
		return reference.New(env)
	})
	if r.Err != nil || len(seeds) != 2 {
		t.Errorf("two clients have %d seeds: %v", len(seeds), r.Err)
	}
}

// setupReadingLock is a correct lock that reads its key when it is built and when it is closed.
type setupReadingLock struct {
	impl.Lock
	rdb *redis.Client
	key string
}

func newTalkative(env impl.Env) (impl.Lock, error) {
	l := &setupReadingLock{rdb: redis.NewClient(env.Nodes[0].Options()), key: env.Name}
	err := l.rdb.Exists(env.Context, l.key).Err()
	if err == nil {
		l.Lock, err = reference.New(env)
	}
	if err != nil {
		return nil, errors.Join(err, l.rdb.Close())
	}
	return l, nil
}

func (l *setupReadingLock) Close() error {
	return errors.Join(l.rdb.Exists(context.Background(), l.key).Err(), l.rdb.Close(), l.Lock.(io.Closer).Close())
}

func TestFaultDuringConstruction(t *testing.T) {
	for name, c := range map[string]struct{ steps, granted string }{
		"pause until the end": {"{when: {at: 0s}, pause: {client: c1}}", "c1 c2"},
		"pause for a while":   {"{when: {at: 1us}, pause: {client: c1}, for: 1.5ttl}", "c1 c2"},
		"crash":               {"{when: {at: 1us}, crash: {client: c1}}", "c2"},
		"cut until the end":   {"{when: {at: 0s}, cut: {from: [c1], to: [n1]}}", "c1 c2"},
		"node down":           {"{when: {at: 0s}, kill: {node: n1}, for: 1ttl}", "c1 c2"},
		"node stalled":        {"{when: {at: 1us}, stall: {node: n1}}", "c1 c2"},
	} {
		t.Run(name, func(t *testing.T) {
			r := run(t, c.steps, newTalkative)
			if r.Err != nil || r.Skipped != "" || len(r.Leaks) > 0 {
				t.Fatalf("error %v, skipped %q, leaks %q", r.Err, r.Skipped, r.Leaks)
			}
			granted := map[string]bool{}
			for _, e := range r.History.Events {
				if e.Op != nil && e.Op.F == history.Acquire && e.Op.Type == history.OK {
					granted[e.Op.Client] = true
				}
			}
			for _, client := range []string{"c1", "c2"} {
				if granted[client] != strings.Contains(c.granted, client) {
					t.Errorf("granted to %v, want %s", granted, c.granted)
				}
			}
			for _, result := range checker.Judge(r.History) {
				if result.Name == checks.Exclusion && result.Verdict != checker.Pass {
					t.Errorf("exclusion is %s: %s", result.Verdict, result.Reason)
				}
				if result.Verdict == checker.Violation && result.Name != checks.Fencing { // the spec does not declare its fences
					t.Errorf("%s: %s", result.Name, result.Kind)
				}
			}
			if again := run(t, c.steps, newTalkative); again.History.SHA256() != r.History.SHA256() {
				t.Error("the same seed gave another history")
			}
		})
	}
}

// A constructor that fails by itself is an error under a fault too, and a fault that was due
// later must not strike the locks while they are closed.
func TestConstructorFails(t *testing.T) {
	refusal := errors.New("no such option")
	r := run(t, "{when: {at: 0s}, delay: {from: [c1], to: [n1], by: 1ms}}, {when: {at: 0.5ttl}, pause: {client: c1}}", func(env impl.Env) (impl.Lock, error) {
		if env.Client == "c2" {
			return nil, refusal
		}
		l, err := newTalkative(env)
		return slowClose{l.(*setupReadingLock)}, err
	})
	if !errors.Is(r.Err, play.ErrNotBuilt) || !errors.Is(r.Err, refusal) || len(r.Leaks) > 0 {
		t.Errorf("error %v, leaks %q", r.Err, r.Leaks)
	}
}

type slowClose struct{ *setupReadingLock }

func (l slowClose) Close() error {
	time.Sleep(time.Minute)
	return l.setupReadingLock.Close()
}

func TestConstructorPanics(t *testing.T) {
	r := run(t, "", func(impl.Env) (impl.Lock, error) { panic("oh no") })
	if !errors.Is(r.Err, simulator.ErrEndedEarly) || !strings.Contains(r.Err.Error(), "oh no") || errors.Is(r.Err, blame.ErrLockHangs) {
		t.Errorf("error %v", r.Err)
	}
}

// TestAddressesLeadNowhere inspects the addresses and does not dial them.
func TestAddressesLeadNowhere(t *testing.T) {
	var mu sync.Mutex
	var hosts []string
	run(t, "", func(env impl.Env) (impl.Lock, error) {
		host, _, _ := net.SplitHostPort(env.Nodes[0].Options().Addr)
		mu.Lock()
		defer mu.Unlock()
		hosts = append(hosts, host)
		return reference.New(env)
	})
	if len(hosts) != 2 || hosts[0] != "127.255.255.255" {
		t.Errorf("hosts %q, want the loopback network's broadcast address", hosts)
	}
}

// ownDialer makes the lock use a real [net.Dialer] that is stopped before it connects.
func ownDialer(env impl.Env) impl.Env {
	options := env.Nodes[0].Options
	env.Nodes = []impl.Node{{Name: "n1", Options: func() *redis.Options {
		o := options()
		o.Dialer = (&net.Dialer{Control: func(string, string, syscall.RawConn) error { return syscall.ENETUNREACH }}).DialContext
		return o
	}}}
	return env
}

// swallows reports every failure as "not obtained".
type swallows struct{ impl.Lock }

func (l swallows) Acquire(ctx context.Context) (impl.Lease, error) {
	if lease, err := l.Lock.Acquire(ctx); err == nil {
		return lease, nil
	}
	return nil, impl.ErrNotObtained
}

func (l swallows) Close() error { return l.Lock.(io.Closer).Close() }

func TestLockThatDialsByItself(t *testing.T) {
	for name, build := range map[string]impl.New{
		"in Acquire":         func(env impl.Env) (impl.Lock, error) { return reference.New(ownDialer(env)) },
		"in the constructor": func(env impl.Env) (impl.Lock, error) { return newTalkative(ownDialer(env)) },
		"and hides the error": func(env impl.Env) (impl.Lock, error) {
			l, err := reference.New(ownDialer(env))
			return swallows{l}, err
		},
	} {
		r := run(t, "", build)
		if r.Err != nil || r.History != nil || !strings.Contains(r.Skipped, "the dialer of Node.Options") {
			t.Errorf("%s: error %v, skipped %q", name, r.Err, r.Skipped)
		}
	}
}

// go-redis's failover client looks up a name although it has a dialer.
func TestNoDNSLookup(t *testing.T) {
	var queries atomic.Int32
	defer func(r *net.Resolver) { net.DefaultResolver = r }(net.DefaultResolver)
	mock := &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		queries.Add(1)
		return nil, errors.New("mock resolver")
	}}
	net.DefaultResolver = mock
	for range 2 { // package net must not keep a channel of the first run
		r := run(t, "", func(env impl.Env) (impl.Lock, error) {
			o := env.Nodes[0].Options()
			_ = redis.NewFailoverClient(&redis.FailoverOptions{MasterName: "m", SentinelAddrs: []string{o.Addr}, Dialer: o.Dialer}).Close()
			return reference.New(env)
		})
		if r.Err != nil || r.Skipped != "" || queries.Load() > 0 || net.DefaultResolver != mock {
			t.Fatalf("error %v, skipped %q, %d queries", r.Err, r.Skipped, queries.Load())
		}
	}
}

func TestSkippingIdleRetriesSavesAttemptsButNoGrant(t *testing.T) {
	count := func(skips bool) (attempts, grants int) {
		s, err := scenarios.Parse("test.yaml", []byte(fmt.Sprintf("{name: test, about: A test., clients: 2, "+
			"length: 8ttl, workload: {hold: 0.8ttl, think: 0.4ttl, retry: 0.02ttl, skip-idle-retries: %v}}", skips)))
		if err != nil {
			t.Fatal(err)
		}
		r := play.Play(t.Context(), play.Config{Scenario: s, Lock: own.Basic(), World: simulator.World{}, Seed: 1})
		f := facts.Gather(r.History)
		return len(f.Acquisitions), len(f.Holds())
	}
	exactAttempts, exactGrants := count(false)
	if attempts, grants := count(true); grants != exactGrants || 2*attempts > exactAttempts {
		t.Errorf("%d grants in %d attempts, and %d in %d without skipping", grants, attempts, exactGrants, exactAttempts)
	}
}
