package app_test

import (
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/testkit/race"
)

func TestSteadyDemand(t *testing.T) {
	race.Never(t, sameCode)
	serves := func(n node) handler { return func(string) { sharesExpiryOfPermits(n) } }
	// This worker also admits fewer under demand, but it needs no crash for that.
	limitsRate := func(n node) {
		const count = `local n = redis.call("incr", KEYS[1]) redis.call("pexpire", KEYS[1], 2000)
			return n <= 6 and 1 or 0`
		if n.do("EVAL", count, 1, "rate") == "1" {
			sharesExpiryOfPermits(n)
		}
	}
	for name, c := range map[string]struct {
		app  *runner.App
		want []string
	}{
		"a service":           {nodeService(serves, node.onlyWorkersAreDone, false, "/print"), []string{"kept-out"}},
		"a deadline for each": {nodeApp(sharesExpiryOfPermits, node.onlyWorkersAreDone, true), nil},
		"a rate limit":        {nodeApp(limitsRate, node.onlyWorkersAreDone, true), nil},
	} {
		s := search.Search{Options: options.Options{Workers: 2, Quick: true, First: true}}
		s.Commands = len(c.app.Requests)
		if findings, report := runSearch(t, c.app, s); !hasVerdict(report) || !slices.Equal(bugs(findings), c.want) {
			t.Errorf("%s: %s", name, describeSearch(findings, report))
		}
	}
}

func TestAClaimOrAQueueIsEvidenceForAPass(t *testing.T) {
	race.Never(t, sameCode)
	drains := func(n node) {
		n.do("LPOP", "mails")
		time.Sleep(shortWork)
		if n.do("LPOP", "jobs") != "" {
			n.pay()
		}
	}
	queue := nodeApp(drains, node.paidOnce, true)
	queue.Setup = nodeApp(func(n node) { n.do("RPUSH", "jobs", 7) }, nil, true).Worker
	claim := nodeApp(ignoresLostClaim, node.paidOnce, true)
	for name, a := range map[string]*runner.App{"claim": claim, "queue": queue} {
		findings, report := runSearch(t, a, search.Search{Options: options.Options{Workers: 2, Quick: true}})
		if !hasVerdict(report) || len(bugs(findings)) > 0 {
			t.Errorf("%s: %s", name, describeSearch(findings, report))
		}
	}
}
