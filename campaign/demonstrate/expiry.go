package demonstrate

import (
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/campaign/verdict"
	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
)

// judgeByLease judges a run whose key outlasts the TTL, if the lease does not. A lock may keep
// the lease's end in a score or a field, and give the key an expiry only to clean up.
func (b *confirmer) judgeByLease(run reports.Run) reports.Run {
	results := judge.CheckByLease(b.h, verdict.SetupOf(b.s, b.lock))
	tooShort := slices.ContainsFunc(results, func(r checker.Result) bool { return r.Name == checks.TTL && r.Kinds[checker.TooShort] > 0 })
	known := slices.ContainsFunc(b.benign, func(h string) bool { return strings.HasPrefix(h, checks.TTL+" "+checker.TooLong) })
	if !tooShort && (known || b.leaseEndsInTime()) {
		run.Checks, run.Errors = results, reports.Errors(b.h, results)
	}
	return run
}

// leaseEndsInTime reports whether a holder that crashes at once is succeeded soon after its TTL.
func (b *confirmer) leaseEndsInTime() bool {
	const soon = 1.25
	calm, err := scenarios.Load("calm")
	if err != nil {
		return false
	}
	h := b.run(b.changed(func(s *scenarios.Scenario) {
		s.Nemesis = nemesis.Plan{{When: nemesis.Trigger{Op: history.Acquire, Type: history.OK, Nth: 1}, Fault: nemesis.Crash{}}}
		s.Clients, s.Workload = 2, calm.Workload
		s.Length, s.Final = nemesis.TTLs(0.5), scenarios.Final{Heal: true, Wait: nemesis.TTLs(takeoverWait)}
	}))
	if h == nil {
		return false
	}
	holds := checker.Gather(h).Holds()
	return len(holds) > 1 && holds[1].Done-holds[0].Done > int64(b.share(0.5)) && holds[1].Done-holds[0].Done < int64(b.share(soon))
}
