// Package plan describes one run of an application: when its workers start, which faults are
// injected, and in which order the requests are sent. It also has the syntax of --plan.
//
// # Syntax
//
// In "0s,6s/1m/w1/pause-after/2/5s", two workers start six seconds apart, and are stopped after a minute. w1 is paused
// after its second request, for five seconds. These forms also occur:
//
//   - "w1/crash/3s/0s": the fault strikes at a time, and not at a request. This also works for pause-before and
//     sigterm.
//   - "w1/crash/3/0s/restart": the replica starts again. That is the default in a plan that names its programs, and
//     "/no-restart" turns it off.
//   - "order/1x3.2": the first worker makes three requests, and then the second makes one. After that, and for a 0, a
//     worker goes on until it waits or repeats a request. An n stands for the worker that has waited longest.
//   - "0s@2": this worker runs the second request command.
//   - "0s+1s": these two requests go to the same replica.
//   - "2s=1": this last request returns to the first replica.
//   - "/cold": the replicas themselves start at the given times, so that they can meet during their startup.
//   - "/dirs": listing, renaming and removing files count as requests too.
//   - "/probe/TIME": the run ends with probes.
//   - "0s,1s/1m/web=2,mail=2/mail.2/crash/3/0s": there are several programs, and mail.2 crashes. At each of the two
//     start times a replica of each job begins, and a request is sent 6.137 seconds later.
//
// With --prepare, the times and the numbers of requests count from the end of the preparation.
//
// # Adding a fault
//
// A fault has one row in each of three tables, as [Restart] shows. TestEveryKindIsPlanned and TestEveryKindIsInjected
// fail until the rows exist.
//
//  1. Name it in fault.go. The name is its word in --plan and in baselines, and reports print the noun.
//  2. Plan it in search/fault_table.go. The field applies selects the requests of the calm runs at which the fault is
//     worth a run. In a short round the other workers come at the fault, and in a long round they come when the lease
//     has ended. Its rounds run after those that search/rounds.go lists.
//  3. Inject it in runner/inject.go, with its effect, the moment of the request, and an action that also adds a note to
//     the trace. The rules of package causes see only the effect. If no effect fits, add one to trace/fault.go, add its
//     name to package textcase, and write a cause for it.
//
// Every run costs time, so keep applies narrow, and write down the fault's plans in search/testdata/plans. No correct
// program may fail. This command searches the fixed programs of the corpus with only one kind of fault, and prints the
// runs that it adds:
//
//	go test -tags long -timeout 0 -v -run TestKinds ./tests/applications -kinds restart
package plan

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/orders"
)

const (
	// MaxWorkers is the greatest number of workers in a run.
	MaxWorkers = 16
	// MaxTime bounds all times in a plan.
	MaxTime = 30 * 24 * time.Hour
	// Never is the start time of a worker that takes no part in a run.
	Never = MaxTime
	// MaxDelay bounds the delays that a lease survives, and all delays in a program that never ends.
	MaxDelay = 5 * time.Minute
	// DefaultGrace is how long a worker lives after SIGTERM, as in Kubernetes.
	DefaultGrace = 30 * time.Second
	// ProbeInterval is longer than a program waits before it takes an abandoned lock for stale.
	ProbeInterval = 25 * time.Hour
)

// Plan describes one run. Copies of a plan share its slices, so its methods never change them.
type Plan struct {
	// Starts has the start time of each worker.
	Starts []time.Duration
	// Stop is when workers that are still running are stopped.
	Stop time.Duration
	// Programs is set if the application has several. Starts then has their arrivals.
	Programs Programs `json:",omitempty"`
	// Shared sends all requests of a service to the first replica.
	Shared bool `json:",omitempty"`
	// Revisits sends the last request to the first replica.
	Revisits bool `json:",omitempty"`
	// ColdStart starts the replicas of all programs at the times in Starts, so that they can meet and suffer faults
	// during their startup. Each gets its request when it is ready.
	ColdStart bool `json:",omitempty"`
	// Directories counts listing, renaming and removing files as requests. Plans from releases that did not see
	// these operations lack it, and so keep their meaning.
	Directories bool `json:",omitempty"`
	// Commands has the index of the request command that each of the first workers runs. Each further worker
	// runs the command after its predecessor's.
	Commands []int `json:",omitempty"`
	// Faults strike in this order.
	Faults []Fault `json:",omitempty"`
	// Ordered makes the workers send one request at a time, beginning with the workers in Order.
	Ordered bool         `json:",omitempty"`
	Order   orders.Order `json:",omitempty"`
	// Probe, if not 0, is when the first of two fresh workers starts, long after the others have ended. The second
	// follows after [ProbeInterval]. They show whether the program has recovered, and no invariant is checked.
	Probe time.Duration `json:",omitempty"`
}

// Staggered returns the start times of n workers: 0, first, first+gap, and so on.
func Staggered(n int, first, gap time.Duration) []time.Duration {
	starts := make([]time.Duration, n)
	for i := 1; i < n; i++ {
		starts[i] = max(first+time.Duration(i-1)*gap, 0).Round(time.Microsecond)
	}
	return starts
}

// LastStart returns when the last worker starts that takes part.
func (p Plan) LastStart() (last time.Duration) {
	for _, start := range p.Starts {
		if start != Never {
			last = max(last, start)
		}
	}
	return last
}

// WithFaults returns the plan with these faults instead of its own.
func (p Plan) WithFaults(faults ...Fault) Plan {
	p.Faults = faults
	return p
}

// IsCalm reports whether the plan is calm: it injects no fault and forces no order of requests.
func (p Plan) IsCalm() bool { return len(p.Faults) == 0 && !p.Ordered }

// Last returns the last fault, or the zero value if there is none.
func (p Plan) Last() Fault {
	if len(p.Faults) == 0 {
		return Fault{}
	}
	return p.Faults[len(p.Faults)-1]
}

// Has reports whether the plan has a fault of a kind.
func (p Plan) Has(kind Kind) bool {
	return slices.ContainsFunc(p.Faults, func(f Fault) bool { return f.Kind == kind })
}

// Hits reports whether any fault is planned for a worker.
func (p Plan) Hits(worker int) bool {
	return slices.ContainsFunc(p.Faults, func(f Fault) bool { return f.Worker == worker })
}

// IsPair reports whether the plan combines two faults. A pause that only makes the workers meet does not count.
func (p Plan) IsPair() bool { return len(p.Faults) > 1 && !p.Faults[0].Kind.has(leadsPause) }

// Kind returns the kind of the fault that the plan tests, or "". In a pair that is the second fault.
func (p Plan) Kind() Kind {
	if len(p.Faults) > 1 && !p.IsPair() {
		return p.Faults[0].Kind
	}
	return p.Last().Kind
}

// Disconnects reports whether a worker loses a connection.
func (p Plan) Disconnects() bool {
	return slices.ContainsFunc(p.Faults, func(f Fault) bool { return f.Kind.has(disconnects) })
}

// FaultTime returns the sum of [Fault.For] over all faults.
func (p Plan) FaultTime() (total time.Duration) {
	for _, f := range p.Faults {
		total += f.For
	}
	return total
}

// Command returns the request command of a worker. Both are counted from 0, and the result may
// exceed the number of commands.
func (p Plan) Command(worker int) int {
	if len(p.Commands) == 0 {
		return worker
	}
	last := min(worker, len(p.Commands)-1)
	return p.Commands[last] + worker - last
}

// Without returns the plan without one arrival, which is counted from 1. The other arrivals keep their request
// commands, of which the service has the given number. It returns false if a fault needs the arrival.
func (p Plan) Without(arrival, commands int) (_ Plan, ok bool) {
	var kept []int
	for i := range p.Starts {
		if commands > 1 && i != arrival-1 {
			kept = append(kept, p.Command(i)%commands)
		}
	}
	p.Commands = kept
	p.Revisits = p.Revisits && arrival > 1 && arrival < len(p.Starts)
	p.Starts = slices.Delete(slices.Clone(p.Starts), arrival-1, arrival)
	p.Shared = p.Shared && len(p.Starts) > 1
	if p.Programs != nil { // the replicas keep their numbers, and the faults are timed by the first arrival
		return p, arrival > 1
	}
	return p.renumbered(arrival), !p.Hits(arrival)
}

// renumbered closes the gap that a worker leaves in the order and the faults.
func (p Plan) renumbered(worker int) Plan {
	p.Order = p.Order.Without(worker)
	p.Faults = slices.Clone(p.Faults)
	for i := range p.Faults {
		if p.Faults[i].Worker > worker {
			p.Faults[i].Worker--
		}
	}
	return p
}

// Scenario returns the name of the plan's fault in reports and baselines. A forced order is also named
// "pause", because it exposes the same bugs as a pause.
func (p Plan) Scenario() string {
	switch {
	case p.IsCalm():
		return "no-fault"
	case p.Ordered:
		return PauseAfter.scenario()
	}
	return p.Kind().scenario()
}

// Scenarios returns the values of [Plan.Scenario] for the plans with faults.
func Scenarios() (names []string) {
	for kind := range kinds {
		names = append(names, kind.scenario())
	}
	slices.Sort(names)
	return slices.Compact(names)
}
