package risk_test

import (
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/redlock"
	"github.com/holdfast-io/holdfast/internal/lock/bounds"
	"github.com/holdfast-io/holdfast/internal/lock/risk"
	"github.com/holdfast-io/holdfast/internal/lock/risk/model"
	"github.com/holdfast-io/holdfast/internal/lock/risk/pauses"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
)

func TestYearlyRatesFollowTheBounds(t *testing.T) {
	study := risk.Study{Executor: runs.Of(impl.Spec{Name: "quorum", New: redlock.New, Quorum: true}), Seed: 1, Holds: 4}
	inputs := model.Question{TTL: time.Hour, Use: model.Use{Every: 3 * time.Second, Hold: time.Millisecond, Clients: 2}}
	inputs.Pauses = pauses.Log{Lengths: []time.Duration{time.Millisecond}, Observed: time.Hour}
	inputs.Restarts = model.Rate{Yearly: 1, Size: time.Millisecond}
	yearly := func(file string) (float64, error) {
		b, err := bounds.Parse("bounds.yaml", []byte(file))
		if err != nil {
			t.Fatal(err)
		}
		rates, err := study.Yearly(t.Context(), inputs, "quorum", b)
		return rates[bounds.TwoHolders].Yearly, err
	}
	// A restart harms only a quorum of one node, and so does work that outlasts the TTL on any number.
	for file, isHarmful := range map[string]bool{
		"{nodes: 1, ttl: 8s, work: 3s}": true,
		"{nodes: 3, ttl: 8s, work: 3s}": false,
		"{nodes: 3, ttl: 1s, work: 3s}": true,
	} {
		if rate, err := yearly(file); err != nil || (rate > 0) != isHarmful {
			t.Errorf("%s: %g a year, %v", file, rate, err)
		}
	}
	if _, err := yearly("work: 1m"); err == nil || !strings.Contains(err.Error(), "held for 1m") {
		t.Errorf("work that is longer than the time between grants: %v", err)
	}
}
