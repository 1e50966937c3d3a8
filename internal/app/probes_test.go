package app_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/search"
)

// countsRefusals takes a lock without a TTL, and deletes it as abandoned once it has refused a number of workers.
func countsRefusals(limit int) func(node) {
	return func(n node) {
		if n.do("SETNX", "lock", n.id) == "1" {
			time.Sleep(shortWork)
			n.count()
			n.do("DEL", "lock", "refusals")
		} else if n.do("INCR", "refusals") == fmt.Sprint(limit) {
			n.do("DEL", "lock", "refusals")
		}
	}
}

func TestAProbeThatChangesDataIsFollowedByAnother(t *testing.T) {
	const crash, crashWithProbes = "0s/1m/w1/crash/1/0s", "0s/1m/w1/crash/1/0s/probe/25h"
	for _, c := range []struct {
		limit int
		plan  string
		want  judge.Reason
	}{
		{4, crash, ""},
		{4, crashWithProbes, ""},
		{20, crash, search.CountedAttempts},
		{20, crashWithProbes, search.CountedAttempts},
	} {
		only, err := plan.Parse(c.plan)
		if err != nil {
			t.Fatal(err)
		}
		a := nodeApp(countsRefusals(c.limit), node.counted, false)
		findings, report := runSearch(t, a, search.Search{Only: &only, Options: options.Options{Workers: 2}})
		if len(findings) > 0 || report.Cases[0].Coverage.Unknown != c.want {
			t.Errorf("a limit of %d in %s: %s", c.limit, c.plan, describeSearch(findings, report))
		}
	}
}
