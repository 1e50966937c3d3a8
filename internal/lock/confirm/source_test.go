package confirm

import (
	"context"
	"crypto/rand"
	"fmt"
	unseeded "math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/nemesis"
)

// flawed is a lock with a count of holds beside its key. Each field adds a bug.
type flawed struct {
	client *redis.Client
	env    impl.Env
	token  func() string
	// overstates reports twice the TTL, keeps never releases, and steals releases any holder's key.
	overstates, keeps, steals bool
	// onlyLooks has an extend that leaves the expiry as it is.
	onlyLooks bool
}

func (l flawed) spec() impl.Spec {
	return impl.Spec{New: func(env impl.Env) (impl.Lock, error) {
		built := l
		built.client, built.env = redis.NewClient(env.Nodes[0].Options()), env
		if built.token == nil {
			built.token = rand.Text
		}
		return &built, nil
	}}
}

const takeAndCount = `if not redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) then return 0 end
	redis.call("SET", KEYS[2], 1, "PX", ARGV[2]) return 1`

func (l *flawed) Acquire(ctx context.Context) (impl.Lease, error) {
	id, until := l.token(), time.Now().Add(2*l.env.TTL)
	keys := []string{l.env.Name, l.env.Name + ":count:" + id}
	n, err := l.client.Eval(ctx, takeAndCount, keys, id, l.env.TTL.Milliseconds()).Int()
	switch {
	case err != nil:
		return nil, err
	case n == 0:
		return nil, impl.ErrNotObtained
	case l.onlyLooks:
		return looking{&flawedLease{l, id}}, nil
	case l.overstates:
		return overstated{&flawedLease{l, id}, until}, nil
	}
	return struct{ impl.Lease }{&flawedLease{l, id}}, nil
}

func (l *flawed) Close() error { return l.client.Close() }

type flawedLease struct {
	lock *flawed
	id   string
}

func (h *flawedLease) Release(ctx context.Context) error {
	switch l := h.lock; {
	case l.keeps:
		return nil
	case l.steals:
		return l.client.Del(ctx, l.env.Name).Err()
	default:
		return l.client.Eval(ctx, dropIfMine, []string{l.env.Name}, h.id).Err()
	}
}

type looking struct{ *flawedLease }

func (h looking) Extend(ctx context.Context) error {
	return h.lock.client.Get(ctx, h.lock.env.Name).Err()
}

type overstated struct {
	impl.Lease
	until time.Time
}

func (h overstated) Until() time.Time { return h.until }

// sourceOf returns the source of the first violation of a kind, with the text of its line.
func sourceOf(t *testing.T, run judge.Run, kind string) string {
	t.Helper()
	all := violationsOf(run, kind)
	if len(all) == 0 {
		t.Fatalf("no violation of kind %s; the outcome is %s", kind, run.Outcome)
	}
	source, text := all[0].Where(), ""
	if len(source.Calls) > 0 {
		text = line(t, reportedStacks(map[int][]string{0: source.Calls})[0][0])
	}
	return fmt.Sprintf("%s | %s | %s", source.Label, text, source.Note)
}

func TestSource(t *testing.T) {
	const deletes = "at | return l.client.Del(ctx, l.env.Name).Err() | "
	unseededToken := func() string { return fmt.Sprint("id", unseeded.Int64()) }
	for _, c := range []struct {
		name, scenario, kind string
		lock                 flawed
		want                 string
	}{
		{"a command", "slow-work", checker.ForeignDelete, flawed{steals: true}, deletes},
		{"a run that no replay repeats", "slow-work", checker.ForeignDelete,
			flawed{steals: true, token: unseededToken}, deletes},
		{"a wrong answer", "calm", checker.TooLate, flawed{overstates: true},
			"acquire at | n, err := l.client.Eval(ctx, takeAndCount, keys, id, l.env.TTL.Milliseconds()).Int() | "},
		{"a call without a command", "calm", checker.Orphan, flawed{keeps: true},
			"release at | func (h *flawedLease) Release(ctx context.Context) error { | " +
				"No command of this release reached a node."},
	} {
		if got := sourceOf(t, settled(t, c.scenario, c.lock.spec()), c.kind); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
	}
}

func TestAnExtendWithoutEffectIsTheSourceOfAnEarlyExpiry(t *testing.T) {
	s := load(t, "calm")
	s.Expect, s.Workload.Hold, s.Workload.Extend = nil, nemesis.TTLs(1.5), nemesis.TTLs(0.3)
	lock := flawed{onlyLooks: true}.spec()
	lock.Name = "mine"
	run, _ := runs.Executor{Confirm: Suspicions}.PlayScenario(t.Context(), s, lock, archive.Job{Seed: 1})
	if got := sourceOf(t, run, checker.ExpiredEarly); !strings.HasPrefix(got, "extend at | return h.lock.client.Get(") {
		t.Errorf("the source is %s", got)
	}
}

func TestARenewerThatOutlivesItsHoldNamesTheRelease(t *testing.T) {
	call := func(f string, typ history.Type) history.Event {
		return history.Event{Op: &history.Op{Client: "c1", Acq: 1, F: f, Type: typ}}
	}
	eval := history.Event{Server: &history.Server{Client: "c1", Node: "n1", Cmd: "EVAL", Key: "orders", PTTL: -2}}
	h := &history.History{Events: []history.Event{
		call(history.Acquire, history.Invoke), call(history.Acquire, history.OK),
		call(history.Release, history.Invoke), eval, call(history.Release, history.OK), eval,
	}}
	found := checker.Found{Kind: checker.AfterRelease, Roles: checker.Roles{checker.RoleCommand: 5}}
	s := &schedule{Facts: facts.Gather(h), violation: violation{Found: found}, culprit: 5}
	stacks := map[int]callStack{3: {{"lock.go", 30, "Unlock"}}, 5: {{"lock.go", 50, "renew"}}}
	got := s.source(&origins{stacks: stacks, during: callsDuring(h.Events)})
	if got.Calls[0] != "lock.go:50 renew" || !strings.Contains(got.Note, "lock.go:30 Unlock") {
		t.Errorf("%+v", got)
	}
}

func TestUUIDsAreSeeded(t *testing.T) {
	_, o, err := replay(t, load(t, "slow-work"), flawed{token: uuid.NewString}.spec().New)
	if err != nil || o.difference != "" {
		t.Errorf("error %v, origins %+v", err, o)
	}
}

func TestAMissingLineHasItsReason(t *testing.T) {
	o := &origins{difference: "A key is named otherwise.", agreed: 5}
	for i, want := range map[int]string{
		4: "a goroutine of its own",
		5: "differs from the run. A key is named otherwise.",
	} {
		if got := o.ofCommand("at", i); !strings.Contains(got.Note, want) || got.Calls != nil {
			t.Errorf("event %d: %+v, want %q", i, got, want)
		}
	}
}

func TestACountOfHoldsIsNoOwner(t *testing.T) {
	run := settled(t, "slow-work", flawed{steals: true}.spec())
	const count = `c\d EVAL \.\.\.\S+ -> 1, creates the key, TTL 10s`
	wantSchedule(t, run, checker.ForeignDelete, `c1 EVAL orders -> 1, owner c1#\d`, count)
	for _, s := range violationsOf(run, checker.ForeignDelete)[0].Schedule {
		if regexp.MustCompile(`^EVAL \.\.\..* owner`).MatchString(s.What) {
			t.Errorf("%s: %s", s.Who, s.What)
		}
	}
}
