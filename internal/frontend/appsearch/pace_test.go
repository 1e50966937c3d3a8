package appsearch

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/testkit/golden"
)

func TestWordingOfThePace(t *testing.T) {
	fresh, database := slices.Repeat(cost{{13 * time.Second, 3}}, 8), []string{"postgres://db/shop"}
	var all strings.Builder
	for _, c := range []struct {
		occasion string
		pace     pace
	}{
		{isSlow, pace{options: options.Default()}},
		{isSlow, pace{options: options.Options{Real: database}, runs: 4, expected: 100, fresh: fresh, uncopied: true}},
		{isSlow, pace{runs: 8, expected: 8, fresh: fresh, copied: fresh, endless: true, shards: 2}},
		{isSlow, pace{runs: 4, fresh: fresh, obstacles: []string{"the server cannot be copied"}}},
		{isSlow, pace{
			options: options.Options{Real: database}, runs: 4, expected: 34, sharesFiles: true,
			fresh: fresh, copied: cost{{26 * time.Second, 3}, {2 * time.Second, 3}, {2 * time.Second, 3}},
		}},
		{isSlow, pace{runs: 8, expected: 9, fresh: cost{{10 * time.Second, 1}}, copied: fresh}},
		{isOverBudget, pace{runs: 4, expected: 5, fresh: fresh, copiesOff: true}},
		{isOverBudget, pace{options: options.Options{Faults: 2}, runs: 4, expected: 9, fresh: fresh, inProcess: true}},
	} {
		all.WriteString(c.pace.describe(c.occasion, time.Minute) + "\n\n")
	}
	golden.Check(t, "pace.txt", all.String())
}

func TestSlowSearchExplainsItselfAgainWhenItKnowsItsLength(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var printed []string
		m := &meter{explain: func(text string) { printed = append(printed, text) }, began: time.Now()}
		m.runs = 4
		time.Sleep(slowAfter)
		m.explainSlow()
		m.listed(6)
		m.listed(6) // the search has begun again
		m.end(false)
		m.explainSlow()
		if len(printed) != 2 || !strings.Contains(printed[1], "6 runs, or 1m0s") {
			t.Errorf("it printed %q", printed)
		}
	})
}
