package bounds

import (
	"errors"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/impl/own"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/testkit/golden"
)

func withoutTTL(t *testing.T, flow string) Bounds {
	t.Helper()
	b := parse(t, flow)
	b.TTL = 0
	return b
}

func TestBoundsWithoutATTLHaveNoVerdict(t *testing.T) {
	for name, c := range map[string]struct {
		bounds string
		needed time.Duration
	}{
		"the work and the pause": {"work: 2s, pause: 4s", 6 * time.Second},
		"no TTL is enough":       {"work: 2s, crash: {aof: none}", 0},
	} {
		t.Run(name, func(t *testing.T) {
			r := New(lockNamed(t, "basic")).Verdict(t.Context(), withoutTTL(t, c.bounds))
			if r.ExitCode() != judge.ExitUnknown || r.LeastTTL < c.needed || r.LeastTTL > c.needed+c.needed/100 {
				t.Errorf("the least TTL is %v, want %v:\n%s", r.LeastTTL, c.needed, r.Text())
			}
			golden.Wording(t, r.Answers[0].Reason)
		})
	}
}

func TestALockMayStateTheTTL(t *testing.T) {
	lock := own.Basic()
	lock.FixedTTL = 5 * time.Second
	if r := New(InProcess(lock)).Verdict(t.Context(), withoutTTL(t, "work: 2s, pause: 4s")); r.Verdict != Unsafe {
		t.Error(r.Text())
	}
}

func TestRandomRunsInventNoTTL(t *testing.T) {
	if _, err := withoutTTL(t, "work: 2s").Confine(archive.Job{}, own.Basic(), "b.yaml"); !errors.Is(err, errNoTTL) {
		t.Errorf("got %v", err)
	}
}
