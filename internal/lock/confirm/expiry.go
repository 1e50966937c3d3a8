package confirm

import (
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// leaseEndsInTime reports whether a holder that crashes at once is succeeded soon after its TTL.
func (b *confirmer) leaseEndsInTime() bool {
	const soon = 1.25
	if slices.ContainsFunc(b.benign, func(h string) bool { return strings.HasPrefix(h, checks.TTL+" "+checker.TooLong) }) {
		return true // another run has shown it
	}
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
	holds := facts.Gather(h).Holds()
	return len(holds) > 1 && holds[1].Done-holds[0].Done > int64(b.share(0.5)) && holds[1].Done-holds[0].Done < int64(b.share(soon))
}
