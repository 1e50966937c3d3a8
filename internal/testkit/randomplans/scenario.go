// Package randomplans generates scenarios with random faults, for the tests of locks, the simulator and the checks.
package randomplans

import (
	"fmt"
	"math"
	"math/rand/v2"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Limits of a random scenario.
const (
	mostFaults  = 4
	mostClients = 4
)

// Scenario generates a scenario with one to four faults that a correct lock must survive on
// a guarded resource. It is deterministic for a seed and topology. A violation by such a lock is
// a bug in the lock, the simulator or the checks.
//
// It omits the faults that no lease-based lock survives: clock jumps, data loss and failovers.
func Scenario(seed uint64, topology cluster.Topology) *scenarios.Scenario {
	d := &generator{rng: rand.New(rand.NewPCG(seed, 0x9e3779b97f4a7c15)), topology: topology}
	s := d.baseScenario(fmt.Sprintf("random-%d", seed), "One to four random faults that a correct lock survives on a guarded resource.",
		d.clientCount(), scenarios.Guarded)
	d.addFaults(s, mostFaults, d.step)
	return s
}

// clientCount draws the number of contending clients.
func (d *generator) clientCount() int { return 2 + d.rng.IntN(mostClients-1) }

// baseScenario draws a scenario that has no faults yet.
func (d *generator) baseScenario(name, about string, clients int, resource string) *scenarios.Scenario {
	return &scenarios.Scenario{
		Name:     name,
		About:    about,
		Topology: map[string]cluster.Topology{scenarios.Default: d.topology},
		Clients:  clients,
		Workload: scenarios.Workload{
			Kind: scenarios.Update, Resource: resource,
			Hold: d.span(0.02, 1.5), Think: d.span(0.01, 0.4), Retry: d.span(0.02, 0.2),
			Stagger: d.span(0, 0.3), AcquireTimeout: d.span(0.3, 4),
			CallTimeout: d.span(0.3, 1.5), WriteTimeout: d.span(0.3, 4),
		},
		Length: nemesis.TTLs(4),
		Final:  scenarios.Final{Heal: true, Wait: nemesis.TTLs(2)},
	}
}

// addFaults makes between one and most attempts to draw a fault, and adds those that succeed.
func (d *generator) addFaults(s *scenarios.Scenario, most int, draw func() (nemesis.Step, bool)) {
	d.clients = s.Clients
	d.nodes = s.NodesOf(d.topology)
	d.free = d.rng.Perm(s.Clients)
	for range 1 + d.rng.IntN(most) {
		if step, ok := draw(); ok {
			s.Nemesis = append(s.Nemesis, step)
		}
	}
}

// generator draws the parts of a random scenario.
type generator struct {
	rng            *rand.Rand
	topology       cluster.Topology
	clients, nodes int
	// free lists the clients that no fault has stopped yet. Each is paused or crashed at most once.
	free []int
	// downed and skewed limit a scenario to one killed or stalled node and one clock fault. The
	// latter keeps the bound described at [generator.rate].
	downed, skewed bool
}

// span draws a length in whole hundredths of a TTL.
func (d *generator) span(from, to float64) nemesis.Span {
	return nemesis.TTLs(math.Round((from+d.rng.Float64()*(to-from))*100) / 100)
}

func pick[T any](d *generator, among ...T) T { return among[d.rng.IntN(len(among))] }

func (d *generator) client() string { return cluster.ClientName(1 + d.rng.IntN(d.clients)) }

// node draws a node that clients talk to. Without independent nodes that is the first.
func (d *generator) node() string {
	if d.topology == cluster.Independent {
		return cluster.NodeName(1 + d.rng.IntN(d.nodes))
	}
	return cluster.NodeName(1)
}

// endpoint draws a destination of client requests.
func (d *generator) endpoint() string {
	if d.topology == cluster.Replicated {
		return cluster.Primary
	}
	return d.node()
}

// trigger draws when a fault starts.
func (d *generator) trigger() nemesis.Trigger {
	t := nemesis.Trigger{At: d.span(0, 3)}
	switch d.rng.IntN(4) {
	case 0:
		return t
	case 1:
		t = nemesis.Trigger{Command: nemesis.AnyCommand}
	case 2:
		t = nemesis.Trigger{
			Op:   pick(d, history.Acquire, history.Read, history.Write, history.Release),
			Type: pick(d, history.Invoke, history.OK),
		}
	case 3:
		t = nemesis.Trigger{Op: history.Worked, Type: history.Note}
	}
	t.Nth = 1 + d.rng.IntN(5)
	if d.rng.IntN(2) == 0 {
		t.Client = d.client()
	}
	if d.rng.IntN(2) == 0 {
		t.After = d.span(0, 0.5)
	}
	return t
}

// step draws one fault. It returns false if the scenario cannot take another of that kind.
func (d *generator) step() (nemesis.Step, bool) {
	s := nemesis.Step{When: d.trigger(), For: d.span(0.05, 2.5)}
	switch d.rng.IntN(12) {
	case 0, 1, 2:
		return d.pause(s)
	case 3:
		s.Fault = d.cut()
	case 4:
		s.Fault = nemesis.Partition{
			Groups:     [][]string{{d.client()}, {pick(d, "nodes", d.node())}},
			Asymmetric: d.rng.IntN(2) == 0, Mode: pick(d, cluster.Drop, cluster.Reset),
		}
	case 5, 6:
		from, to := d.pair()
		s.Fault = nemesis.Delay{
			From: from, To: to, By: d.span(0.01, 2),
			Direction: pick(d, nemesis.Requests, nemesis.Replies, nemesis.Both),
		}
	case 7:
		s.For = nemesis.Span{}
		s.Fault = nemesis.LoseReply{
			Client: d.client(), Node: d.endpoint(), Command: pick(d, "", "EVALSHA"), Nth: 1 + d.rng.IntN(4),
		}
	case 8:
		return d.down(s)
	case 9:
		return d.rate(s)
	case 10:
		return d.crash(s)
	default:
		s.Fault = d.errorFault(&s)
	}
	return s, true
}

// stopped reserves a client that no other fault stops.
func (d *generator) stopped() (string, bool) {
	if len(d.free) == 0 {
		return "", false
	}
	name := cluster.ClientName(d.free[0] + 1)
	d.free = d.free[1:]
	return name, true
}

func (d *generator) pause(s nemesis.Step) (nemesis.Step, bool) {
	client, ok := d.stopped()
	s.Fault = nemesis.Pause{Client: client}
	if s.When.Op != "" || s.When.Command != "" {
		s.When.Client = client // a pause matters most in the middle of the client's own operation
	}
	return s, ok
}

// crash draws the crash of a client, but never of the last running one.
func (d *generator) crash(s nemesis.Step) (nemesis.Step, bool) {
	if len(d.free) < 2 {
		return s, false
	}
	client, ok := d.stopped()
	s.Fault, s.For = nemesis.Crash{Client: client}, nemesis.Span{}
	return s, ok
}

// pair draws the ends of the affected links: from clients to the nodes or the resource.
func (d *generator) pair() (from, to []string) {
	return []string{pick(d, "clients", d.client())}, []string{pick(d, "nodes", d.node(), cluster.Resource)}
}

func (d *generator) cut() nemesis.Fault {
	from, to := d.pair()
	return nemesis.Cut{
		From: from, To: to, Mode: pick(d, cluster.Drop, cluster.Reset),
		Direction: pick(d, nemesis.Requests, nemesis.Replies, nemesis.Both),
	}
}

// down draws a stall of a node, or a restart that keeps its data.
func (d *generator) down(s nemesis.Step) (nemesis.Step, bool) {
	node := []string{d.node()}
	s.Fault = pick(d, nemesis.Fault(nemesis.Kill{Node: node, Data: cluster.Keep}), nemesis.Fault(nemesis.Stall{Node: node}))
	ok := !d.downed
	d.downed = true
	return s, ok
}

// rate draws a clock that runs up to 0.5% off. Healing resets the clock at once: after 1.5 TTL
// at a rate of 0.995 it steps forward by 0.0075 TTL, which shortens a live key by as much. That
// is within the 1% that a lock allows for drift. After 3 TTL it would not be.
func (d *generator) rate(s nemesis.Step) (nemesis.Step, bool) {
	s.For = d.span(0.1, 1.5)
	s.Fault = nemesis.Clock{Node: []string{d.node()}, Rate: 0.995 + 0.01*d.rng.Float64()}
	ok := !d.skewed
	d.skewed = true
	return s, ok
}

// errorFault draws a fault that makes a node reply with errors, or flushes its script cache.
func (d *generator) errorFault(s *nemesis.Step) nemesis.Fault {
	node := []string{d.node()}
	if d.rng.IntN(3) == 0 {
		s.For = nemesis.Span{} // a flush has no duration
		return nemesis.Flush{Node: node, Scripts: true}
	}
	return nemesis.ErrorReply{Node: node, Reply: pick(d,
		"OOM command not allowed when used memory > 'maxmemory'.",
		"LOADING Redis is loading the dataset in memory",
		"BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.",
	)}
}
