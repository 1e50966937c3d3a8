package bounds

import (
	"testing"
	"time"
)

func TestService(t *testing.T) {
	for _, c := range []struct {
		name, lock, bounds string
		want               Service
	}{
		{"a fault strikes short work", "basic", "work: 100ms, pause: 12s", Service{Jobs: 3, Lost: 3}},
		{"a rival uses half a second", "basic", "work: 5s, pause: 8s", Service{Jobs: 3, Completed: 1, Lost: 2}},
		{"a minority crashes", "redlock", "nodes: 3, work: 5s, crash: {aof: none}", Service{Jobs: 3, Completed: 3}},
		{"a majority crashes", "redlock", "nodes: 3, work: 5s, crash: {nodes: 2, aof: none}", Service{Jobs: 3, Lost: 3}},
		{"a majority steps", "redlock", "nodes: 3, work: 5s, clock-step: {nodes: 2, by: 1m}", Service{Jobs: 3, Lost: 3}},
		{"a failover", "basic", "work: 5s, pause: 1s, failover: {lag: 5s}", Service{Jobs: 6, Completed: 3, Lost: 3}},
		{"which is not tried", "redlock", "nodes: 3, work: 5s, pause: 1s, failover: {lag: 5s}",
			Service{Jobs: 6, Completed: 3, Untried: 3}},
	} {
		got, err := New(lockNamed(t, c.lock)).Service(t.Context(), parse(t, c.bounds))
		got.Wait, got.WaitLimit = 0, 0
		if err != nil || got != c.want {
			t.Errorf("%s: got %+v, %v; want %+v", c.name, got, err, c.want)
		}
	}
}

func TestTheWaitAfterACrashOmitsTheRivalsPolling(t *testing.T) {
	for _, lock := range []string{"redlock", "expiry-in-value"} {
		got, err := New(lockNamed(t, lock)).Service(t.Context(), parse(t, "ttl: 1m, work: 1s"))
		if err != nil || (got.Wait-time.Minute).Abs() > 20*time.Millisecond {
			t.Errorf("%s: a lease of a minute gives a wait of %v, %v", lock, got.Wait, err)
		}
	}
}
