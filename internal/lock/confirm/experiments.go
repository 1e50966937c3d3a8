package confirm

import (
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// experiments returns the experiments for a suspicion, the most promising first.
func (x *suspicion) experiments() []experiment {
	switch x.check {
	case checks.TTL, checks.Liveness:
		return slices.Concat(x.crashSender(), x.holdLonger(), x.freeze(), x.isolate())
	case checks.Orphans:
		return slices.Concat(x.acquireFree(), x.stopMinority(), x.crashSender())
	case checks.Ownership:
		switch x.Kind {
		case checker.ForeignExtend:
			return slices.Concat(x.holdLonger(), x.abandon())
		case checker.SharedToken, checker.StaleRelease:
			return slices.Concat(x.holdLonger(), x.lateRelease(), x.acquireFree())
		}
		return slices.Concat(x.holdLonger(), x.acquireFree(), x.hurry())
	case checks.Answers:
		return slices.Concat(x.holdLonger(), x.acquireFree(), x.stopMinority())
	case checks.Validity:
		if x.Kind == checker.TooLate {
			return slices.Concat(x.holdLonger(), x.isolate(), x.isolateAfter(x.Roles[checker.RoleAnswer]))
		}
	case checks.Load:
		return x.startLate()
	}
	return slices.Concat(x.holdLonger(), x.isolate())
}

// trigger returns when with its Nth set so that a replay fires it at the event with index at.
func (b *confirmer) trigger(at int, when nemesis.Trigger) nemesis.Trigger {
	when.Nth = 0
	for _, ev := range b.h.Events[:at+1] {
		if when.Matches(ev) {
			when.Nth++
		}
	}
	return when
}

// onCommand returns the trigger for the suspect command.
func (x *suspicion) onCommand() nemesis.Trigger {
	s := x.h.Events[x.command].Server
	return x.trigger(x.command, nemesis.Trigger{Command: s.Cmd, Node: s.Node, Client: s.Client})
}

// holdFor returns a window in which the hold that begins at from lasts for ttls TTLs.
func (b *confirmer) holdFor(from int64, ttls float64) scenarios.Window {
	return scenarios.Window{From: b.since(from, 0), To: b.since(from, 0.02), Hold: nemesis.TTLs(ttls)}
}

// others returns windows in which clients retry quickly once the lock is free, and hold it for ttls
// TTLs unless that is 0. The sender of the suspect command stays away, since on returning it could
// reuse what it left behind.
func (x *suspicion) others(ttls float64) []scenarios.Window {
	from, to := x.since(x.free, 0), x.since(x.free, 2*takeoverWait)
	all := []scenarios.Window{{From: from, To: to, Hold: nemesis.TTLs(ttls), Rest: nemesis.TTLs(0.02)}}
	onlyThreads := x.s.Clients == 1 && x.s.Workload.Wide() > 1 // the rivals are then the sender's own threads
	if x.command >= 0 && !onlyThreads {
		author := scenarios.Window{From: from, To: to, Client: x.h.Events[x.command].Server.Client, Rest: nemesis.TTLs(2 * takeoverWait)}
		all = append([]scenarios.Window{author}, all...)
	}
	return all
}

// reportsLeaseEnd reports whether holders can learn when their leases end.
func (b *confirmer) reportsLeaseEnd() bool {
	return b.h.Header.Has(impl.AbilityUntil) || b.h.Header.Has(impl.AbilityLost)
}

// takeoverWait is how many TTLs the other clients keep trying after a crash. A lock may wait out a
// whole lease before it takes over.
const takeoverWait = 2

// crashSender crashes the sender of the suspect command right after it.
func (x *suspicion) crashSender() []experiment {
	if x.command < 0 {
		return nil
	}
	client := x.h.Events[x.command].Server.Client
	var see func(*history.History) *checker.Shown
	if x.Kind == checker.TooLong { // the key does expire, but later than requested
		see = x.blocked(x.at + int64(x.share(1.05)))
	}
	return []experiment{{
		see:   see,
		tried: fmt.Sprintf("%s crashes right after its %s", client, x.h.Events[x.command].Server.Cmd),
		key:   fmt.Sprintf("die %d", x.command),
		change: func(s *scenarios.Scenario) {
			s.Nemesis = append(s.Nemesis, nemesis.Step{When: x.onCommand(), Fault: nemesis.Crash{Client: client}})
			s.Length, s.Final = x.since(x.at, 0.05), scenarios.Final{Heal: true, Wait: nemesis.TTLs(takeoverWait)}
		},
	}}
}

// abandon crashes a holder whose lease the other clients extend, while they keep trying.
func (x *suspicion) abandon() []experiment {
	if len(x.holders) == 0 {
		return nil
	}
	a := x.holders[0]
	return []experiment{{
		tried: fmt.Sprintf("%s crashes holding the lock while others wait", a.Client),
		key:   fmt.Sprintf("abandon %d", a.Acq),
		change: func(s *scenarios.Scenario) {
			granted := x.trigger(a.DoneIndex, nemesis.Trigger{Op: history.Acquire, Type: history.OK, Client: a.Client})
			s.Nemesis = append(s.Nemesis, nemesis.Step{When: granted, Fault: nemesis.Crash{Client: a.Client}})
			s.Workload.Windows = append(s.Workload.Windows, x.holdFor(a.Done, 1))
			s.Length, s.Final = x.since(a.Done, 0.05), scenarios.Final{Heal: true, Wait: nemesis.TTLs(takeoverWait)}
		},
		see: x.blocked(a.Done + int64(x.share(1.05))),
	}}
}

// acquireFree has the other clients try to acquire the lock once it is free.
func (x *suspicion) acquireFree() []experiment {
	var all []experiment
	from, waits := x.free+int64(x.share(0.001)), []float64{0.6, takeoverWait}
	if x.Kind == checker.LeftForEver { // an ordinary orphaned lease also blocks for one TTL
		from, waits = from+int64(x.ttl), waits[1:]
	}
	for _, wait := range waits {
		all = append(all, experiment{
			tried: "all other clients try to acquire the free lock",
			key:   fmt.Sprintf("ask %d %g", from, wait),
			change: func(s *scenarios.Scenario) {
				s.Length, s.Final = x.since(x.free, 0.002), scenarios.Final{Heal: true, Wait: nemesis.TTLs(wait)}
				s.Workload.Windows = append(s.Workload.Windows, x.others(0)...)
			},
			see: x.blocked(from),
		})
	}
	return all
}

// holdLonger prolongs the work of each affected holder.
func (x *suspicion) holdLonger() []experiment {
	var all []experiment
	for _, a := range x.holders {
		long := 2.5
		if !x.reportsLeaseEnd() { // a holder that is not notified must finish within its lease
			long = 0.9 - float64(a.Done-a.LeaseStart)/float64(x.ttl)
		}
		if long <= 0 {
			continue
		}
		all = append(all, experiment{
			tried: fmt.Sprintf("%s holds the lock for longer", a.Client),
			key:   fmt.Sprintf("stay %d", a.Acq),
			change: func(s *scenarios.Scenario) {
				s.Workload.Windows = append(s.Workload.Windows, x.holdFor(a.Done, long))
				s.Length = x.since(a.Done, long+0.1)
			},
		})
	}
	return all
}

// hurry is [suspicion.holdLonger] for the likeliest holder while the others retry quickly, so that a rival
// can get the lock before the holder's next extension reveals the loss.
func (x *suspicion) hurry() []experiment {
	stay := x.holdLonger()
	if len(stay) == 0 {
		return nil
	}
	return []experiment{{
		tried: stay[0].tried + ", and the others ask without a rest",
		key:   fmt.Sprintf("%s, hurry %d", stay[0].key, x.at),
		change: func(s *scenarios.Scenario) {
			stay[0].change(s)
			s.Workload.Windows = append(s.Workload.Windows, scenarios.Window{From: x.since(x.at, 0), To: x.since(x.at, 1), Rest: nemesis.TTLs(0.02)})
		},
	}}
}

// freeze pauses a holder right after its command, for less than the rest of its lease.
func (x *suspicion) freeze() []experiment {
	if x.command < 0 {
		return nil
	}
	client := x.h.Events[x.command].Server.Client
	for _, a := range x.holders {
		if client != a.Client || x.at <= a.Done {
			continue
		}
		command := x.h.Events[x.command].Server.Cmd
		return []experiment{{
			tried:  fmt.Sprintf("%s is paused for 0.6 TTL right after its %s", client, command),
			key:    fmt.Sprintf("freeze %d", x.command),
			pauses: true,
			change: func(s *scenarios.Scenario) {
				s.Nemesis = append(s.Nemesis, nemesis.Step{When: x.onCommand(), Fault: nemesis.Pause{Client: client}, For: nemesis.TTLs(0.6)})
				s.Workload.Windows = append(s.Workload.Windows, x.holdFor(a.Done, float64(x.at-a.Done)/float64(x.ttl)+0.7))
				s.Length = x.since(x.at, 1)
			},
		}}
	}
	return nil
}

// isolate partitions a holder right after its grant, or after the command that changed its lease.
// The holder works until the reported end of its lease, near which the others retry continuously.
func (x *suspicion) isolate() []experiment {
	if !x.reportsLeaseEnd() || len(x.holders) == 0 {
		return nil
	}
	a := x.holders[0]
	when := x.trigger(a.DoneIndex, nemesis.Trigger{Op: history.Acquire, Type: history.OK, Client: a.Client})
	lease, from := max(a.LeaseStart, a.Invoked), a.Done
	if x.command >= 0 && x.check == checks.TTL && x.at > a.Done {
		if s := x.h.Events[x.command].Server; s.Client == a.Client {
			when, from = x.onCommand(), x.at
			lease = x.at + s.PTTL*1e6 - int64(x.ttl)
		}
	}
	return x.cutOff(a, when, from, lease)
}

// isolateAfter is like [suspicion.isolate], but starts at the event that reported too late an end.
func (x *suspicion) isolateAfter(reported int) []experiment {
	if len(x.holders) == 0 {
		return nil
	}
	e := x.h.Events[reported]
	when := x.trigger(reported, nemesis.Trigger{Op: e.Op.F, Type: e.Op.Type, Client: e.Op.Client})
	return x.cutOff(x.holders[0], when, e.T, x.facts.UntilAt(reported)-int64(x.share(1.15)))
}

// cutOff partitions a holder at a trigger that fires at the time from. The others retry continuously
// around the end of the lease that begins at the time lease.
func (x *suspicion) cutOff(a *facts.Acquisition, when nemesis.Trigger, from, lease int64) []experiment {
	var nodes []string
	for i := range x.h.Header.Nodes {
		nodes = append(nodes, cluster.NodeName(i+1))
	}
	return []experiment{{
		tried: fmt.Sprintf("%s is partitioned and works until its reported lease ends", a.Client),
		key:   fmt.Sprintf("isolate %d %d", a.Acq, from),
		change: func(s *scenarios.Scenario) {
			s.Nemesis = append(s.Nemesis, nemesis.Step{When: when, Fault: nemesis.Cut{From: []string{a.Client}, To: nodes, Mode: cluster.Drop}, For: nemesis.TTLs(1.4)})
			s.Workload.Windows = append(s.Workload.Windows, x.holdFor(a.Done, 2.5),
				scenarios.Window{From: x.since(lease, 0.97), To: x.since(lease, 1.3), Rest: nemesis.TTLs(0.001)})
			s.Length = x.since(from, 1.6)
			// A holder whose extend fails gives up, so disable extends, except for those of the past.
			if !slices.ContainsFunc(x.h.Events, func(e history.Event) bool { return e.T <= from && e.Op != nil && e.Op.F == history.Extend }) {
				s.Workload.Extend = nemesis.Span{}
			} else {
				s.Workload.ExtendUntil = x.since(from, 0.001)
			}
		},
	}}
}

// stopMinority stops a minority of the nodes, other than the one with the suspect vote, so that
// leftover votes decide the quorum.
func (x *suspicion) stopMinority() []experiment {
	if x.h.Header.Topology != string(cluster.Independent) || x.command < 0 {
		return nil
	}
	var minority []string
	for i := x.h.Header.Nodes; i >= 1 && len(minority) < (x.h.Header.Nodes-1)/2; i-- {
		if n := cluster.NodeName(i); n != x.h.Events[x.command].Server.Node {
			minority = append(minority, n)
		}
	}
	if len(minority) == 0 {
		return nil
	}
	return []experiment{{
		tried: fmt.Sprintf("a minority of nodes (%d) is down while others wait", len(minority)),
		key:   fmt.Sprintf("away %d %s", x.free, minority[0]),
		change: func(s *scenarios.Scenario) {
			for _, a := range x.facts.Acquisitions { // the current holder releases right away
				if a.Held() && a.Done <= x.free && (a.ReleaseIndex < 0 || a.ReleaseInvoked > x.free) {
					s.Workload.Windows = append(s.Workload.Windows, x.holdFor(a.Done, float64(x.free-a.Done)/float64(x.ttl)+0.02))
				}
			}
			s.Workload.Windows = append(s.Workload.Windows, x.others(0.01)...)
			s.Nemesis = append(s.Nemesis, nemesis.Step{When: nemesis.Trigger{At: x.since(x.free, 0.05)}, Fault: nemesis.Kill{Node: minority, Data: cluster.Keep}})
			s.Length, s.Final = x.since(x.free, 1.2), scenarios.Final{Wait: nemesis.TTLs(0.01)}
		},
		see: x.blocked(x.free + int64(x.share(0.09))),
	}}
}

// lateRelease delays an earlier release of the same client, and prolongs the following holds.
func (x *suspicion) lateRelease() []experiment {
	if x.command < 0 {
		return nil
	}
	client := x.h.Events[x.command].Server.Client
	i := slices.IndexFunc(x.facts.Acquisitions, func(a *facts.Acquisition) bool {
		return a.Held() && a.Client == client && a.ReleaseIndex >= 0 && x.releaseCommand(a) >= 0
	})
	if i < 0 {
		return nil
	}
	a := x.facts.Acquisitions[i]
	at := x.releaseCommand(a)
	sent := x.h.Events[at].Server
	nth := 0
	for _, e := range x.h.Events[:at+1] {
		if e.Server != nil && e.Server.Client == sent.Client && e.Server.Node == sent.Node && e.Server.Cmd == sent.Cmd {
			nth++
		}
	}
	var all []experiment
	for _, by := range []float64{0.3, 0.6, 1.2} {
		all = append(all, experiment{
			tried: fmt.Sprintf("a release of %s arrives %g TTL late", client, by),
			key:   fmt.Sprintf("late %d %g", a.Acq, by),
			change: func(s *scenarios.Scenario) {
				s.Nemesis = append(s.Nemesis, nemesis.Step{Fault: nemesis.Strike{
					Client: sent.Client, Node: sent.Node, Command: sent.Cmd, Nth: nth, Deed: cluster.DelayRequest, By: nemesis.TTLs(by),
				}})
				s.Workload.Windows = append(s.Workload.Windows, scenarios.Window{From: x.since(a.ReleaseInvoked, 0), To: x.since(a.ReleaseInvoked, 3), Hold: nemesis.TTLs(0.7)})
				s.Length = x.since(a.ReleaseInvoked, 3)
			},
		})
	}
	return all
}

// startLate delays the first acquire of all clients but one by two TTLs. Background commands from
// a client that never held the lock cannot come from a leaked renewer.
func (x *suspicion) startLate() []experiment {
	return []experiment{{
		key: "asks late", isSpecific: true,
		change: func(s *scenarios.Scenario) {
			s.Workload.Stagger, s.Nemesis = nemesis.TTLs(2), nil
			s.Length = x.since(0, 2)
		},
		see: func(h *history.History) *checker.Shown {
			sent, asked := map[string]int{}, map[string]bool{}
			for _, e := range h.Events {
				switch {
				case e.Op != nil:
					asked[e.Op.Client] = true
				case e.Server != nil && e.Server.Client != "" && !asked[e.Server.Client]:
					sent[e.Server.Client]++
					if sent[e.Server.Client] > 1 { // the first may come from building the lock
						return nil
					}
				}
			}
			return &checker.Shown{Check: x.check, Kind: x.Kind, Seen: "Clients send no background commands until they have held the lock."}
		},
	}}
}

// releaseCommand returns the event index of the first command of a release, or -1.
func (b *confirmer) releaseCommand(a *facts.Acquisition) int {
	for i := a.ReleaseIndex + 1; i < len(b.h.Events); i++ {
		switch e := b.h.Events[i]; {
		case e.Server != nil && e.Server.Client == a.Client:
			return i
		case e.Op != nil && e.Op.Client == a.Client:
			return -1
		}
	}
	return -1
}
