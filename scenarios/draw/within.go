package draw

import (
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/family"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Bounds are the deployment of one lock, and the largest faults that it expects. The fields mean what the keys of a
// bounds file do. A fault whose size or number of nodes is zero does not happen.
type Bounds struct {
	Topology  cluster.Topology `json:"topology"`
	Nodes     int              `json:"nodes"`
	Resource  string           `json:"resource"`
	Work      time.Duration    `json:"work_ns"`
	ClockRate float64          `json:"clock_rate,omitempty"`
	AtOnce    int              `json:"at_once"`

	ClientTimeout time.Duration `json:"client_timeout_ns,omitempty"`

	Pause       time.Duration `json:"pause_ns,omitempty"`
	LateMessage time.Duration `json:"late_message_ns,omitempty"`
	CutOff      time.Duration `json:"cut_off_ns,omitempty"`

	Step      time.Duration `json:"step_ns,omitempty"`
	StepNodes int           `json:"step_nodes,omitempty"`

	CrashNodes    int           `json:"crash_nodes,omitempty"`
	CrashData     cluster.Data  `json:"crash_data,omitempty"`
	CrashDowntime time.Duration `json:"crash_downtime_ns,omitempty"`

	FailoverLag      time.Duration `json:"failover_lag_ns,omitempty"`
	FailoverDowntime time.Duration `json:"failover_downtime_ns,omitempty"`
}

// IsZero reports whether there are no bounds.
func (b Bounds) IsZero() bool { return b == Bounds{} }

// victim is the client whose last hold the faults aim at.
const victim = "c1"

// bounded draws one run within bounds.
type bounded struct {
	*generator
	Bounds
	// work is that of the victim's last hold, and round is the number of that hold.
	work  time.Duration
	round int
}

// Within returns a scenario that stays within bounds, and the families of the faults that they allow. It replaces the
// deployment, the workload and the length of s.
//
// Three clients contend. The victim may first be refused, or hold the lock briefly, and then has one long hold:
//
//	c1   -=--================
//	c2   =-.................=---=---
//	c3        ...............-=---=-
//
// The whole run has at most [Bounds.AtOnce] faults, each of another kind, so no hold can have more.
func Within(s *scenarios.Scenario, o Options, b Bounds) (*scenarios.Scenario, []family.Family) {
	o.Topology, o.Nodes = b.Topology, b.Nodes
	g := &bounded{generator: newGenerator(s, o), Bounds: b, work: b.drawWork(o.Seed, o.TTL)}
	g.deploy(b.Topology, b.Nodes)
	g.run.Coverage, g.run.Length = history.Coverage{}, fixed(b.length(o.Seed, o.TTL))
	// Healing would restart a node before its time, and set a clock back.
	g.run.Final = scenarios.Final{Wait: s.Final.Wait}
	g.source = newSource(o.Seed, "workload")
	g.drawContention()
	g.source = newSource(o.Seed, "faults")
	g.run.Nemesis = slices.Concat(g.drawSetup(), g.drawFaults())
	return g.run, g.families()
}

func fixed(d time.Duration) nemesis.Span { return nemesis.Span{Fixed: d.Truncate(time.Microsecond)} }

// below draws a duration from 0 to most, in thousandths of it.
func (s source) below(most time.Duration) time.Duration {
	return most / 1000 * time.Duration(s.between(0, 1000))
}

// size draws the size of a fault. It is mostly the bound, but a smaller one may end just before a timeout.
func (s source) size(bound time.Duration) time.Duration {
	return min(max(pick(s, bound, bound, bound, s.below(bound)), time.Millisecond), bound)
}

// beforeRenewal draws a time after a grant that is just before a lock may first renew. Most do so after a third or a
// half of the TTL.
func (s source) beforeRenewal(ttl time.Duration) time.Duration {
	return pick(s, ttl/3, ttl/3, ttl/2, 2*ttl/3) - s.below(ttl/100)
}

// longestWork is the most TTLs for which a holder works. Beyond them its renewals only repeat.
const longestWork = 100

// Omitted returns what the bounds allow and no run with a TTL has.
func (b Bounds) Omitted(ttl time.Duration) []string {
	if b.Work <= longestWork*ttl {
		return nil
	}
	return []string{fmt.Sprintf("work of more than %d TTLs", longestWork)}
}

// drawWork draws the work of the victim's last hold: all of it, any part, or what ends while its lease is oldest.
func (b Bounds) drawWork(seed uint64, ttl time.Duration) time.Duration {
	s, most := newSource(seed, "work"), min(b.Work, longestWork*ttl)
	delay := pick(s, 0, b.LateMessage, b.LateMessage, b.CutOff, b.CrashDowntime)
	early := s.below(min(most, 2*ttl))
	work := pick(s, most, most, early, early, s.beforeRenewal(ttl)+delay, s.beforeRenewal(ttl)+delay)
	return min(max(work, time.Millisecond), most)
}

// length returns a time in which the victim can wait for slow nodes, suffer its faults, and finish its work.
func (b Bounds) length(seed uint64, ttl time.Duration) time.Duration {
	length := b.drawWork(seed, ttl) + ttl
	if b.AtOnce > 0 {
		length += b.Pause + b.LateMessage + b.CutOff
	}
	return min(length, scenarios.MostTTLs*ttl).Round(time.Millisecond)
}

// mostAttempts limits how often a waiting client asks in one run.
const mostAttempts = 200

// drawContention draws the workload. Its callers wait for as long as the lock does, and never extend a lease.
func (g *bounded) drawContention() {
	length := g.run.Length.Fixed
	brief, timeout := min(g.TTL/100, g.work), fixed(length+10*time.Second)
	w := scenarios.DefaultWorkload()
	w.Resource, w.AcquireTimeout, w.CallTimeout, w.WriteTimeout = g.Resource, timeout, timeout, timeout
	w.Hold, w.Think, w.ClientTimeout = fixed(brief), g.spanAmong(300, 1000), fixed(g.ClientTimeout)
	w.Retry = fixed(max(g.spanAmong(10, 30, 100).Of(g.TTL), length/mostAttempts))

	start, opens := time.Duration(0), g.oneIn(2)
	if opens { // the victim is refused, or finds the lock just released
		start = g.below(3 * brief)
	}
	own := scenarios.ClientWorkload{Start: new(fixed(start)), Hold: fixed(g.work), Retry: g.spanAmong(5, 20)}
	own.Think, g.round = g.spanAmong(1, 1, 200), pick(g, 1, 1, 2)
	own.Rounds = g.round
	if g.round > 1 { // the first hold outlasts the window, so the second gets the whole work
		first := min(g.TTL/20, g.work)
		w.Windows = []scenarios.Window{{Client: victim, To: fixed(start + first), Hold: fixed(first)}}
	}
	second := time.Duration(0)
	if !opens {
		second = start + g.below(g.TTL/4)
	}
	w.Clients = map[string]scenarios.ClientWorkload{
		victim: own, "c2": {Start: new(fixed(second))}, "c3": {Start: new(fixed(g.below(length - g.TTL/2)))},
	}
	g.run.Clients, g.run.Workload = len(w.Clients), w
	g.run.Suit(g.Lock)
}

// drawSetup draws what does not count as a fault: the rate of the clocks, and the minority that a client lacks.
func (g *bounded) drawSetup() (plan nemesis.Plan) {
	if g.ClockRate > 0 {
		rate := 1 + g.ClockRate/pick(g, 1.0, 1, 1, 2)
		plan = append(plan, nemesis.Step{Fault: nemesis.Clock{Node: []string{nodes}, Rate: rate}})
	}
	minority := (g.Bounds.Nodes - 1) / 2
	if !g.isQuorum() || minority == 0 {
		return plan
	}
	if !g.oneIn(4) { // silence costs more time on connections that an earlier hold has opened
		cut := nemesis.Cut{From: []string{victim}, To: g.anyNodes(minority), Mode: g.cutMode()}
		plan = append(plan, nemesis.Step{When: g.at(history.Acquire, history.Invoke), Fault: cut})
	}
	if g.oneIn(4) {
		cut := nemesis.Cut{From: []string{"c2"}, To: g.anyNodes(minority), Mode: cluster.Reset}
		plan = append(plan, nemesis.Step{Fault: cut})
	}
	return plan
}
