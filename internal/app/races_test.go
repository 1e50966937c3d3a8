package app_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/internal/app"
	"github.com/holdfast-io/holdfast/internal/app/options"
)

// seller returns a shop whose worker takes the given steps.
func seller(steps string) *app.App {
	a := shop{}.app()
	a.Worker = app.Func(func(ctx context.Context, e app.Env) error {
		key, left := "lock", 0
		for step := range strings.FieldsSeq(steps) {
			switch step {
			case "own-key":
				key += fmt.Sprint(e.Worker)
			case "acquire":
				for !e.Redis.SetNX(ctx, key, e.Worker, ttl).Val() {
					time.Sleep(100 * time.Millisecond)
				}
			case "read":
				left, _ = e.Redis.Get(ctx, "stock").Int()
			case "read-and-ignore":
				e.Redis.Get(ctx, "stock")
			}
		}
		time.Sleep(10 * time.Millisecond)
		e.Redis.Set(ctx, "stock", left-1, 0)
		e.Redis.SAdd(ctx, "orders", e.Worker)
		return e.Redis.Del(ctx, key).Err()
	})
	return a
}

func TestRacesAreDescribedByTheirData(t *testing.T) {
	for steps, want := range map[string]struct{ title, marked string }{
		"read acquire":                 {"read before it had the lock", "SET stock"},
		"own-key acquire read":         {"under different locks", "SET stock"},
		"read acquire read-and-ignore": {"was not determined", ""},
		"read":                         {"without a common lock", "SET stock"},
	} {
		t.Run(steps, func(t *testing.T) {
			findings, _ := search(t, seller(steps), app.Search{Options: options.Options{First: true}})
			v, marked := findings[0].Violation(), ""
			if i := slices.IndexFunc(v.Schedule, func(s checker.Step) bool { return s.Culprit }); i >= 0 {
				marked = v.Schedule[i].What
			}
			if v.Kind != "race" || !strings.Contains(v.Title, want.title) || !strings.HasPrefix(marked, want.marked) {
				t.Errorf("got %s (%s) at %q, want %+v", v.Kind, v.Title, marked, want)
			}
		})
	}
}
