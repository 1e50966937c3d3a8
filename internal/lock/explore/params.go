package explore

import (
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/core/text"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// A lock should reject badTTLs when it is built. oddTTLs are valid, but not whole seconds.
var (
	badTTLs = []time.Duration{-5 * time.Second, 0, 500 * time.Microsecond}
	oddTTLs = []time.Duration{800 * time.Millisecond, 1500 * time.Millisecond}
)

// mostParamNodes is the largest number of nodes that a quorum lock is tried with.
const mostParamNodes = 7

// ttlPlans are the plans with invalid and unusual TTLs.
func (e Exploration) ttlPlans() (out []plan) {
	entry, _ := e.lock()
	if entry.FixedTTL > 0 {
		return nil
	}
	for _, ttl := range badTTLs {
		for _, crash := range []bool{false, true} {
			out = append(out, e.badTTL(ttl, crash))
		}
	}
	if slices.Contains(entry.Abilities, impl.AbilityExtendFor) {
		for _, ttl := range badTTLs {
			out = append(out, e.badExtend(ttl))
		}
	}
	for _, ttl := range oddTTLs {
		base := e.longWork()
		base.Name += "-" + slugOf(ttl.String())
		p := newPlan(base, fault{kind: fmt.Sprintf("a TTL of %v", ttl)})
		p.scenario.Nemesis = nil
		p.setTTL(ttl, e.TTL)
		p.scenario.About = fmt.Sprintf("Work of almost a TTL, with %s; no faults.", p.describe())
		out = append(out, p)
	}
	return out
}

// params returns the plans with invalid and unusual parameters.
func (e Exploration) params() []plan {
	out := append(e.ttlPlans(), e.choices()...)
	if topology, _ := e.topology(); topology == cluster.Independent {
		least, most := 1, mostParamNodes
		if lock, _ := e.lock(); lock.Nodes > 0 { // it need not work on any other number
			least, most = e.Nodes, e.Nodes
		}
		for n := least; n <= most; n++ {
			out = append(out, e.nodeCounts(n)...)
		}
	}
	for i := range out {
		out[i].odd = true
	}
	return out
}

// oddRetries are the retry counts that users write to mean "never" or "once".
var oddRetries = []int{-1, 0, 1}

// choices returns the plans for a lock's options other than the TTL: the retry count, with staggered
// and simultaneous clients, and the token values. The lock should keep its promises with all of
// them. Never granting the lock counts as rejecting a retry count below 1.
func (e Exploration) choices() []plan {
	lock, _ := e.lock() // Run reports the error
	var out []plan
	if lock.Retries {
		for _, n := range oddRetries {
			for _, what := range []string{"nothing broken", "all clients at once"} {
				s := e.baseRun(calm)
				s.Name += "-retries-" + slugOf(what)
				s.Workload.LockRetries = scenarios.LockRetries{Given: true, N: n}
				p := newPlan(s, fault{kind: fmt.Sprintf("retries set to %d, %s", n, what)})
				p.scenario.Nemesis = nil
				if what != "nothing broken" {
					p.scenario.Workload.Stagger, p.faults[0].timed = nemesis.Span{}, true
				}
				p.mayNotGrant = n < 1
				if !p.mayNotGrant {
					p.configuration = fmt.Sprintf("retries set to %d", n)
				}
				p.scenario.About = fmt.Sprintf("The locks are built with %s.", p.describe())
				out = append(out, p)
			}
		}
	}
	if lock.Tokens {
		s := e.baseRun(calm)
		s.Name += "-tokens"
		s.Workload.LockTokens = scenarios.Prefixes
		p := newPlan(s, fault{kind: "tokens of which one is the beginning of the next"})
		p.scenario.Nemesis = nil
		p.configuration = p.describe()
		p.scenario.About = fmt.Sprintf("The locks are given %s.", p.describe())
		out = append(out, p)
	}
	return out
}

// longWork returns a run whose work fills nearly the whole lease, which exposes a lease that ends early.
func (e Exploration) longWork() *scenarios.Scenario {
	s := e.baseRun(calm)
	s.Workload.Hold, s.Workload.Extend = nemesis.TTLs(0.9), nemesis.Span{}
	return s
}

// badTTL builds the lock with a TTL that it should reject. If it accepts the TTL, it must still
// become free after a holder crashes.
func (e Exploration) badTTL(ttl time.Duration, crash bool) plan {
	s := e.baseRun(calm)
	s.Name += "-bad-ttl"
	p := newPlan(s, fault{kind: fmt.Sprintf("a TTL of %v", ttl)})
	p.refusable = true
	p.scenario.Workload.LockTTL = scenarios.LockTTL{Given: true, TTL: ttl}
	p.scenario.Nemesis = nil
	p.scenario.About = fmt.Sprintf("The locks are built with %s; no faults.", p.describe())
	if crash {
		p.scenario.Name += "-crash"
		p.faults = append(p.faults, fault{kind: "client crash", at: point{
			struck: history.Read + " ok", client: "c1", when: nemesis.Trigger{Nth: 1}}})
		p.scenario.Nemesis = nemesis.Plan{{
			When:  nemesis.Trigger{Op: history.Read, Type: history.OK, Client: "c1"},
			Fault: nemesis.Crash{Client: "c1"},
		}}
		p.scenario.About = fmt.Sprintf("The locks are built with a TTL of %v, and a holder dies.", ttl)
	}
	return p
}

// badExtend extends a valid lease by an invalid duration. If that succeeds, the key must still exist.
func (e Exploration) badExtend(ttl time.Duration) plan {
	s := e.baseRun(calm)
	s.Name += "-bad-extend"
	p := newPlan(s, fault{kind: fmt.Sprintf("an extend by %v", ttl)})
	p.scenario.Workload.ExtendTTL = scenarios.LockTTL{Given: true, TTL: ttl}
	p.scenario.Nemesis = nil
	p.scenario.About = fmt.Sprintf("Holders ask for %s; no faults.", p.describe())
	return p
}

// nodeCounts returns the plans for n nodes: without faults, with simultaneous clients, with the
// largest minority down, and with a partition into halves of which each client reaches one.
func (e Exploration) nodeCounts(n int) []plan {
	build := func(what string, steps ...nemesis.Step) plan {
		s := e.baseRun(calm)
		s.Name = fmt.Sprintf("%s-n%d-%s", s.Name, n, slugOf(what))
		s.Nodes[cluster.Independent] = n
		p := newPlan(s, fault{kind: fmt.Sprintf("%s, %s", text.Nodes(n), what)})
		p.scenario.Nemesis = steps
		if n != e.Nodes {
			p.configuration = text.Nodes(n)
		}
		p.scenario.About = fmt.Sprintf("The lock on %s.", p.describe())
		return p
	}
	start := nemesis.Trigger{}
	calm := build("nothing broken")
	rush := build("all clients at once")
	rush.scenario.Workload.Stagger, rush.faults[0].timed = nemesis.Span{}, true
	out := []plan{calm, rush}
	if n > 2 {
		var down []string
		for i := range (n - 1) / 2 {
			down = append(down, cluster.NodeName(n-i))
		}
		out = append(out, build("a minority down", nemesis.Step{
			When: start, For: nemesis.TTLs(2), Fault: nemesis.Kill{Node: down, Data: cluster.Keep}}))
	}
	if n > 1 {
		left, right := []string{"c1"}, []string{}
		for i := 2; i <= e.Clients; i++ {
			right = append(right, cluster.ClientName(i))
		}
		for i := 1; i <= n; i++ {
			if i <= n/2 {
				left = append(left, cluster.NodeName(i))
			} else {
				right = append(right, cluster.NodeName(i))
			}
		}
		out = append(out, build("in two halves", nemesis.Step{
			When: start, For: nemesis.TTLs(2), Fault: nemesis.Partition{Groups: [][]string{left, right}}}))
	}
	return out
}
