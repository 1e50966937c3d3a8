package copies

import (
	"context"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// lookingAhead is a faithful program that counts the batches with a task that no earlier batch has named.
type lookingAhead struct {
	program
	asked, named []Task
	steps        int
}

func (l *lookingAhead) Execute(ctx context.Context, b Batch) []*trace.Trace {
	isNew := func(task Task) bool {
		return !slices.ContainsFunc(l.named, func(named Task) bool { return reflect.DeepEqual(named, task) })
	}
	if slices.ContainsFunc(b.Tasks, isNew) {
		l.steps++
	}
	l.asked, l.named = append(l.asked, b.Tasks...), append(l.named, b.Next...)
	return l.program.Execute(ctx, b)
}

func TestComparisonsAndCalmRunsAreNamedInAdvance(t *testing.T) {
	var plans []plan.Plan
	for _, text := range []string{"0s/1m", "0s,0s/1m", "0s,1s/1m/w1/sigterm/1/0s"} {
		parsed, err := plan.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		plans = append(plans, parsed)
	}
	passOf := func(role trace.Role, looksAhead bool) *lookingAhead {
		l := &lookingAhead{program: program{differs: func(Task) bool { return false }}}
		r, profile := New(l, Config{LooksAhead: looksAhead}), facts.NewProfile(nil, nil)
		profile.Workload = trace.Workload{"": role}
		r.Run(t.Context(), search.Batch{Jobs: []search.Job{{Plan: plans[0], Fresh: true}}, Profile: profile})
		calm := []search.Job{{Plan: plans[1]}}
		r.Expect(func() search.Forecast { return search.Forecast{Jobs: calm, Pass: plans[2:]} })
		if err := r.Calibrate(t.Context(), profile, plans[1], time.Time{}); err != nil {
			t.Fatal(err)
		}
		r.Run(t.Context(), search.Batch{Jobs: calm, Profile: profile})
		if err := r.VerifyPass(t.Context(), profile, plans[2:], time.Time{}); err != nil {
			t.Fatal(err)
		}
		return l
	}
	for _, role := range []trace.Role{trace.Job, trace.Service} {
		plain, ahead := passOf(role, false), passOf(role, true)
		if !reflect.DeepEqual(plain.asked, ahead.asked) {
			t.Errorf("%v: the forecasts have changed the tasks", role)
		}
		if plain.steps != 5 || ahead.steps != 2 {
			t.Errorf("%v: %d steps without forecasts and %d with them, want 5 and 2", role, plain.steps, ahead.steps)
		}
	}
}
