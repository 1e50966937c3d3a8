// Package bounds answers whether a lock is safe within a team's bounds: its TTL, its longest work, and
// the largest faults that it expects.
//
// The search knows no formula and no lock. It places the faults at the points of one hold, runs that hold
// alone, and runs it again with a rival that arrives whenever the lock may have become free. Only the
// checks of that second run decide, so every harm has a scenario that shows it.
//
//	file.go       the bounds file
//	plan.go       where faults may strike
//	scenario.go   the scenario of one run; faults.go has the steps of each fault
//	resolve.go    the sizes and moments of a plan within given bounds
//	observe.go    one run; timeline.go reads the hold from its history, and renewals.go its renewals
//	stores.go     what differs for etcd, ZooKeeper and PostgreSQL
//	trial.go      the runs that decide whether one plan does harm
//	search.go     the verdict; limits.go has the value at which each bound changes it
//	ttl.go        the answer for bounds without a TTL
//	untried.go    the answer for bounds with a part that cannot be tried
//	witness.go    the scenario that shows a harm, and its description
//	causes.go     every independent cause of harm
//	remedies.go   the smallest sets of changes that remove them; changes.go has what can be changed
//	service.go    whether jobs finish, and the wait after a crash
//	random.go     the bounds as they apply to random runs, which test the search
//	result.go     the answer; words.go has its phrases, and text.go prints it
//
// A limit is found by bisection, and a full search at the rounded value confirms it. On a store without a trace, the
// holder's last request before the grant stands for the vote, and each request during the hold for a renewal.
//
// # The search
//
// Faults strike at the vote, the grant, the first three requests of the first renewal, and the write. A cut refuses the
// holder's messages, drops them, or holds them back until its end. A reply that is held back also arrives if its node
// has failed since, as it does when only the process is killed. In a failover, the sentinels need 2 to 3 s in any case.
//
// Limits are searched up to four TTLs, a rate of 100%, or down to a TTL of one second. They are rounded toward the safe
// side, usually by less than 30 ms. The answer lists every single change that is enough, or else up to three sets.
// Beside other changes, the work is cut by at most a half. The wait for a silent node is shown once for each harm, with
// the fewest faults that it needs, at sizes at which those faults alone do no harm.
//
// The answer is unknown in these cases:
//
//   - Neither the bounds nor the lock state a TTL.
//   - No harm is found, but the bounds have a failover of PostgreSQL or of a quorum lock's node, or a clock rate that
//     shortens a lease of etcd or ZooKeeper by more than 30 ms. These cannot be tried.
//   - A run fails, and no other shows the harm.
//   - The simulator cannot run the lock or a fault.
//   - The holder never gets the lock without a fault, for example because it needs all nodes.
//   - The lock is free for less than 30 ms of a hold, and no rival gets in, as when the work equals the TTL.
//   - A renewal arrives less than 10 ms before the lease ends, and a later one does harm.
//   - The search cannot see the renewals, and a fault that is longer by a sixteenth of the TTL does harm.
//   - A fault does harm if it is longer by the interval at which the servers look for expired leases. That is 0.5 s for
//     etcd, and a tenth of the TTL for ZooKeeper.
//
// # Other stores than Redis
//
// etcd and ZooKeeper have three members, and PostgreSQL has one server, whatever nodes and topology say. A crash
// strikes the leader or any other member. A failover is a crash of one member, because a majority has every grant. The
// leases of etcd and ZooKeeper follow a monotonic clock, whose rate holdfast cannot change. The TTL is whole seconds
// for etcd, and at most 40 s for ZooKeeper.
package bounds

import (
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/text"
)

// Bounds are a team's limits. A fault whose size or number of nodes is zero does not happen.
type Bounds struct {
	// TTL is 0 if it was not stated. Only a lock with a fixed TTL then gets a verdict.
	TTL time.Duration `json:"ttl_ns"`
	// Nodes is the number of independent nodes of a quorum lock. Other locks ignore it.
	Nodes int `json:"nodes"`
	// Topology is replicated or sentinel for a lock on one primary that has replicas, and otherwise empty.
	Topology cluster.Topology `json:"topology,omitempty"`
	// Resource is guarded if the resource checks the lock's fencing tokens, issuing if it checks tokens from a
	// sequence of its own, and otherwise plain.
	Resource string `json:"resource"`
	// ClientTimeout is the timeout in the go-redis options that the lock is given, or 0 for the default.
	ClientTimeout time.Duration `json:"client_timeout_ns,omitempty"`
	// Work is the longest time from the read to the write.
	Work time.Duration `json:"work_ns"`
	// ClockRate is how much faster the nodes' clocks run than the clients': 0.01 is one percent.
	ClockRate float64 `json:"clock_rate,omitempty"`
	// AtOnce is the largest number of faults in one hold. Each kind occurs at most once.
	AtOnce int `json:"at_once"`

	Pause       time.Duration `json:"pause_ns,omitempty"`
	ClockStep   Step          `json:"clock_step,omitzero"`
	LateMessage time.Duration `json:"late_message_ns,omitempty"`
	// CutOff is the longest time for which the holder reaches no node.
	CutOff   time.Duration `json:"cut_off_ns,omitempty"`
	Crash    Crash         `json:"crash,omitzero"`
	Failover Failover      `json:"failover,omitzero"`

	// Harms lists what must not happen.
	Harms []Harm `json:"harms"`

	minority minority
}

// minority is how the nodes behave that a quorum lock does not need.
type minority int

const (
	silent    minority = iota // the worst case, which every verdict assumes
	refusing                  // the holder has a bare majority, but need not wait for the others
	answering                 // an ordinary day
)

// Step is a forward step of the clocks of up to Nodes nodes.
type Step struct {
	By    time.Duration `json:"by_ns"`
	Nodes int           `json:"nodes"`
}

// Crash is a loss of power on up to Nodes nodes.
type Crash struct {
	Nodes int `json:"nodes"`
	// AOF is the nodes' persistence: always, everysec or none.
	AOF         string        `json:"aof"`
	DownAtLeast time.Duration `json:"down_at_least_ns"`
}

// Failover is the promotion of a replica that is up to Lag behind its primary.
type Failover struct {
	Lag time.Duration `json:"lag_ns"`
	// DownAtLeast is the least time for which clients have no primary.
	DownAtLeast time.Duration `json:"down_at_least_ns"`
}

// Harm is an outcome that a lock is meant to prevent.
type Harm string

// The harms.
const (
	// TwoHolders means that a client is granted the lock while another believes that it holds it.
	TwoHolders Harm = "two-holders"
	// LostUpdate means that two clients read one version, and the resource accepts both writes.
	LostUpdate Harm = "lost-update"
)

// Dimension is a bound that has a limit. Its value is in seconds, except for [ClockRate], a fraction.
type Dimension string

// The dimensions, named after their keys in a file.
const (
	Work             Dimension = "work"
	Pause            Dimension = "pause"
	ClockStep        Dimension = "clock-step"
	LateMessage      Dimension = "late-message"
	CutOff           Dimension = "cut-off"
	ClockRate        Dimension = "clock-rate"
	CrashDowntime    Dimension = "crash-downtime"
	FailoverLag      Dimension = "failover-lag"
	FailoverDowntime Dimension = "failover-downtime"
	TTL              Dimension = "ttl"
)

// IsMinimum reports whether a larger value is the safer one, so that the limit is a least value.
func (d Dimension) IsMinimum() bool { return d == TTL || d == CrashDowntime || d == FailoverDowntime }

// Format returns a value of the dimension as a file has it: "2.9s" or "0.1%".
func (d Dimension) Format(value float64) string {
	if d == ClockRate {
		return strconv.FormatFloat(math.Round(value*1e8)/1e6, 'f', -1, 64) + "%"
	}
	return text.Duration(seconds(value))
}

// seconds converts to whole microseconds, because the simulator orders simultaneous events by nanoseconds.
func seconds(value float64) time.Duration {
	return time.Duration(math.Round(value*1e6)) * time.Microsecond
}

// Dimensions lists the dimensions that the bounds set, with the TTL last.
func (b Bounds) Dimensions() []Dimension {
	dimensions := []Dimension{Work}
	for _, d := range []Dimension{Pause, ClockStep, LateMessage, CutOff, ClockRate} {
		if b.Get(d) > 0 {
			dimensions = append(dimensions, d)
		}
	}
	if b.Crash.Nodes > 0 {
		dimensions = append(dimensions, CrashDowntime)
	}
	if b.Failover.Lag > 0 {
		dimensions = append(dimensions, FailoverLag, FailoverDowntime)
	}
	if b.TTL > 0 {
		dimensions = append(dimensions, TTL)
	}
	return dimensions
}

// Effective lists the dimensions that affect a search. Those of faults do not if the bounds allow no fault.
func (b Bounds) Effective() []Dimension {
	return slices.DeleteFunc(b.Dimensions(), func(d Dimension) bool {
		isOfFault := d != Work && d != ClockRate && d != TTL
		return isOfFault && b.AtOnce == 0
	})
}

// duration returns the field of a dimension other than [ClockRate].
func (b *Bounds) duration(d Dimension) *time.Duration {
	return map[Dimension]*time.Duration{
		Work: &b.Work, Pause: &b.Pause, ClockStep: &b.ClockStep.By, LateMessage: &b.LateMessage, CutOff: &b.CutOff,
		CrashDowntime: &b.Crash.DownAtLeast, FailoverLag: &b.Failover.Lag, FailoverDowntime: &b.Failover.DownAtLeast,
		TTL: &b.TTL,
	}[d]
}

// Get returns the value of a dimension.
func (b Bounds) Get(d Dimension) float64 {
	if d == ClockRate {
		return b.ClockRate
	}
	return b.duration(d).Seconds()
}

// With returns the bounds with another value of one dimension.
func (b Bounds) With(d Dimension, value float64) Bounds {
	switch d {
	case ClockRate:
		b.ClockRate = value
	case TTL:
		b.TTL = seconds(value).Round(time.Millisecond) // the resolution of Redis
	case ClockStep:
		b.ClockStep = Step{By: seconds(value), Nodes: max(b.ClockStep.Nodes, 1)}
	default:
		*b.duration(d) = seconds(value)
	}
	return b
}

// HasFaults reports whether any fault may strike a hold.
func (b Bounds) HasFaults() bool { return b.MostFaults() > 0 }

// MostFaults returns the largest number of faults that may strike one hold.
func (b Bounds) MostFaults() int { return min(b.AtOnce, len(b.faults())) }

// only returns the bounds with only the given kinds of fault, in the same deployment.
func (b Bounds) only(faults ...Fault) Bounds {
	only := Bounds{
		TTL: b.TTL, Nodes: b.Nodes, Topology: b.Topology, Resource: b.Resource, ClientTimeout: b.ClientTimeout,
		Work: b.Work, ClockRate: b.ClockRate, AtOnce: min(len(faults), b.AtOnce), Harms: b.Harms, minority: b.minority,
	}
	if b.Failover.Lag > 0 && b.Topology == "" { // the replica stays
		only.Topology = cluster.Replicated
	}
	for _, f := range faults {
		switch f {
		case FaultCrash:
			only.Crash = b.Crash
		case FaultFailover:
			only.Failover = b.Failover
		case FaultClockStep:
			only.ClockStep = b.ClockStep
		default:
			only = only.With(f.Dimension(), b.Get(f.Dimension()))
		}
	}
	return only
}

// Dimension returns the bound that decides how much harm a kind of fault does.
func (f Fault) Dimension() Dimension {
	return map[Fault]Dimension{
		FaultPause: Pause, FaultClockStep: ClockStep, FaultCutOff: CutOff, FaultLateMessage: LateMessage,
		FaultCrash: CrashDowntime, FaultFailover: FailoverDowntime,
	}[f]
}

// Scale returns harsher bounds: with a margin of 0.2, the work and every fault are multiplied by 1.2, and
// downtimes are divided by it. The TTL stays. The margin must be greater than -1.
func (b Bounds) Scale(margin float64) Bounds {
	for _, d := range b.Dimensions() {
		switch {
		case d == TTL:
		case d.IsMinimum():
			b = b.With(d, b.Get(d)/(1+margin))
		default:
			b = b.With(d, b.Get(d)*(1+margin))
		}
	}
	return b
}
