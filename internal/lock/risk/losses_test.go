package risk

import (
	"math"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/lock/risk/model"
	"github.com/holdfast-io/holdfast/internal/lock/risk/pauses"
)

func askBasic(t *testing.T, q model.Question, holds int) *model.Answer {
	t.Helper()
	q.Lock = "basic"
	answers, err := (&Study{Executor: executor(), Seed: 1, Holds: holds}).Ask(t.Context(), q)
	if err != nil || answers[0] == nil || answers[0].Failed > 0 {
		t.Fatalf("%+v, %v", answers, err)
	}
	return answers[0]
}

// The other two clients make two thirds of the grants, from the end of the lease to the end of the pause.
func TestAPauseLosesEveryWriteMeanwhile(t *testing.T) {
	for _, c := range []struct {
		every, pause time.Duration
		lost         float64
	}{
		{2 * time.Second, 40 * time.Second, 10},
		{2 * time.Second, time.Hour, 1200},
		{200 * time.Millisecond, 40 * time.Second, 100},
	} {
		q := model.Question{TTL: 10 * time.Second, Use: model.Use{Every: c.every, Hold: time.Millisecond, Clients: 3}}
		q.Pauses = pauses.Log{Observed: model.Year, Lengths: []time.Duration{c.pause}}
		a := askBasic(t, q, 4)
		if got := a.LostWrite.Yearly / a.TwoHolders.Yearly; !(math.Abs(got/c.lost-1) < 0.2) {
			t.Errorf("with a grant every %v, a pause of %v loses %.1f writes, want %g", c.every, c.pause, got, c.lost)
		}
	}
}

// Whether another client asks during a hold does not depend on a TTL that is shorter than the hold. An independent
// simulation of this use has overlaps after 35 % of the grants, and loses 27 to 29 % of the writes.
func TestALongHoldIsCountedOnce(t *testing.T) {
	const grants = float64(model.Year / time.Minute)
	for _, ttl := range []time.Duration{5 * time.Second, 25 * time.Second} {
		q := model.Question{TTL: ttl, Use: model.Use{Every: time.Minute, Hold: 30 * time.Second, Clients: 5}}
		q.Pauses.Observed = model.Year
		a := askBasic(t, q, 20)
		overlapped, lost := a.TwoHolders.Yearly/grants, a.LostWrite.Yearly/grants
		if math.Abs(overlapped-0.35) > 0.02 || math.Abs(lost-0.28) > 0.02 {
			t.Errorf("TTL %v: %.2f of the holds are overlapped, and %.2f lose their write", ttl, overlapped, lost)
		}
	}
}

// A restart frees the lock for the rest of the hold, however long the TTL is.
func TestALongTTLHidesNoRestart(t *testing.T) {
	q := model.Question{TTL: time.Hour, Use: model.Use{Every: time.Hour, Hold: 2 * time.Second, Clients: 5}}
	q.Pauses.Observed, q.Restarts = model.Year, model.Rate{Yearly: 100, Size: time.Millisecond}
	if a := askBasic(t, q, 10); a.TwoHolders.Yearly == 0 {
		t.Errorf("%+v", a.Causes)
	}
}
