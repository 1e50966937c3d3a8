package bounds

import (
	"testing"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/archive"
)

func TestWhatEachLockCannotGet(t *testing.T) {
	const failover = "work: 1s, failover: {lag: 1s}"
	for _, c := range []struct {
		lock      impl.Spec
		bounds    string
		isUntried bool
	}{
		{impl.Spec{Store: "postgres"}, failover, true},
		{impl.Spec{Store: "postgres"}, failover + ", at-once: 0", false},
		{impl.Spec{Quorum: true}, failover, true},
		{impl.Spec{}, failover, false},
		{impl.Spec{Store: "etcd"}, failover, false},
		{impl.Spec{Store: "etcd"}, "work: 1s, clock-rate: 5%", true},
		{impl.Spec{Store: "etcd"}, "work: 1s, clock-rate: 0.1%", false},
	} {
		if _, err := parse(t, c.bounds).Confine(archive.Job{}, c.lock, "b.yaml"); (err != nil) != c.isUntried {
			t.Errorf("store %q, quorum %v, %s: %v", c.lock.Store, c.lock.Quorum, c.bounds, err)
		}
	}
}

func TestAFaultThatWasNotTriedIsNotHarmless(t *testing.T) {
	const bounds = "nodes: 3, work: 5s, failover: {lag: 10ms}, harm: two-holders"
	lock := lockNamed(t, "redlock")
	if r := decide(t, lock, bounds); r.Verdict != Unknown || !r.Answers[0].IsUntried {
		t.Error(r.Text())
	}
	r := decide(t, lock, bounds+", pause: 6s")
	if r.Verdict != Unsafe || len(r.Gaps) == 0 || len(r.Remedies) == 0 || r.Remedies[0].Confirmed.Verdict != Unknown {
		t.Error(r.Text())
	}
}
