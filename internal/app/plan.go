package app

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/orders"
)

// Fault is what happens at one request.
type Fault string

// The faults.
const (
	NoFault     Fault = ""
	PauseBefore Fault = "pause-before" // the worker is suspended just before it sends the request
	PauseAfter  Fault = "pause-after"  // it is suspended before it sees the reply
	LoseRequest Fault = "lose-request" // the connection breaks, and the request does not arrive
	LoseReply   Fault = "lose-reply"   // the request arrives, and then the connection breaks
	SlowCall    Fault = "slow-call"    // the reply is late, while the worker keeps running
	Crash       Fault = "crash"        // the worker is killed after sending the request
	Terminate   Fault = "sigterm"      // it gets SIGTERM after sending the request
	Failover    Fault = "failover"     // a replica takes over that lacks the last writes
	Election    Fault = "election"     // the primary crashes before the request arrives, and its successor has all writes
	Outage      Fault = "outage"       // one of several servers stops before the request arrives, and comes back with its data
	ClockAhead  Fault = "clock-ahead"  // the worker's time of day is ahead from its start
	Reorder     Fault = "order"        // workers wait for their turns in [Plan.Order], and nothing fails
)

var faults = []Fault{PauseBefore, PauseAfter, LoseRequest, LoseReply, SlowCall, Crash, Terminate, Failover, Election, Outage}

func (f Fault) pauses() bool { return f == PauseBefore || f == PauseAfter }
func (f Fault) delays() bool { return f.pauses() || f == SlowCall || f == Reorder }

// hitsWorker reports whether a fault at a request leaves the servers alone.
func (f Fault) hitsWorker() bool {
	return slices.Contains(faults, f) && f != Failover && !f.stopsServer()
}

// stopsServer reports whether a server is unavailable for a while, and loses no data.
func (f Fault) stopsServer() bool { return f == Election || f == Outage }

// The usual and the greatest number of workers in a run.
const DefaultWorkers, MaxWorkers = 3, 16

// Plan describes one run.
type Plan struct {
	// Starts has the start time of each worker.
	Starts []time.Duration
	// Stop is when workers that are still running are stopped.
	Stop time.Duration
	// Shared sends all requests of a service to the replica of the first worker.
	Shared bool `json:",omitempty"`
	// Commands has the request commands of the first workers, counted from 0. The other workers take
	// the following commands in turn.
	Commands []int `json:",omitempty"`

	// Injection is the plan's last fault. Earlier, unless it is zero, strikes before.
	Injection
	Earlier Injection    `json:",omitzero"`
	Order   orders.Order `json:",omitempty"`
}

// Injection is a fault with its place.
type Injection struct {
	Fault Fault
	// Worker and Request, both counted from 1, are where the fault strikes. Without a Request,
	// PauseBefore strikes at the first instant from At on at which the worker runs, and Terminate at At.
	Worker, Request int
	At              time.Duration
	// For is the length of a pause, a slow call or an outage, a clock's offset, or a grace period.
	For time.Duration
}

// injections returns the plan's faults in their order.
func (p Plan) injections() []Injection {
	return slices.DeleteFunc([]Injection{p.Earlier, p.Injection}, func(f Injection) bool { return f.Worker == 0 })
}

// hits reports whether a worker gets a fault of some kind.
func (p Plan) hits(worker int, matches func(Fault) bool) bool {
	return p.Worker == worker && matches(p.Fault) || p.Earlier.Worker == worker && matches(p.Earlier.Fault)
}

// hasTwoFaults is false for a wrong clock, whose pause only makes the workers meet.
func (p Plan) hasTwoFaults() bool { return p.Earlier.Fault.hitsWorker() }

// String returns the plan in the form that [ParsePlan] reads, such as
// "0s,20ms/1m0s/w1/pause-after/3/4s" or "0s,0s/1m0s/order/1x3.2". Requests to one replica are
// joined by "+", and "0s@2" uses the second command.
func (p Plan) String() string {
	var starts []string
	for _, s := range p.Starts {
		starts = append(starts, s.String())
	}
	for i, command := range p.Commands {
		starts[i] += fmt.Sprint("@", command+1)
	}
	text := strings.Join(starts, p.separator()) + "/" + p.Stop.String()
	if p.Fault == Reorder {
		text += "/order/" + p.Order.String()
	}
	for _, f := range p.injections() {
		where := strconv.Itoa(f.Request)
		if f.Request == 0 {
			where = f.At.String()
		}
		text += fmt.Sprintf("/w%d/%s/%s/%v", f.Worker, f.Fault, where, f.For)
	}
	return strings.ReplaceAll(text, "µ", "u")
}

func (p Plan) separator() string {
	if p.Shared {
		return "+"
	}
	return ","
}

// command returns the request command of a worker, both counted from 0. It may exceed their number.
func (p Plan) command(worker int) int {
	if len(p.Commands) == 0 {
		return worker
	}
	last := min(worker, len(p.Commands)-1)
	return p.Commands[last] + worker - last
}

var planPattern = regexp.MustCompile(`^([^/]+)/([^/]+)(?:/order/([^/]+)|((?:/w\d{1,2}/[a-z-]+/[^/]+/[^/]+){0,2}))$`)

// maxTime bounds the times of a plan.
const maxTime = 30 * 24 * time.Hour

// ParsePlan reads what [Plan.String] writes.
func ParsePlan(text string) (p Plan, err error) {
	invalid := fmt.Errorf("%q is not a plan: copy it from the Replay line of a finding", text)
	duration := func(s string) time.Duration {
		d, failed := time.ParseDuration(s)
		if failed != nil || d < 0 || d > maxTime {
			err = invalid
		}
		return d
	}
	m := planPattern.FindStringSubmatch(text)
	if m == nil {
		return p, invalid
	}
	p.Shared = strings.LastIndex(m[1], "+") > 0 && !strings.Contains(m[1], ",")
	for s := range strings.SplitSeq(m[1], p.separator()) {
		start, text, hasCommand := strings.Cut(s, "@")
		p.Starts = append(p.Starts, duration(start))
		if hasCommand {
			command, _ := strconv.Atoi(text)
			p.Commands = append(p.Commands, command-1)
			if command < 1 || command > MaxWorkers || len(p.Commands) != len(p.Starts) {
				err = invalid
			}
		}
	}
	p.Stop = duration(m[2])
	for fields := range slices.Chunk(strings.Split(m[4], "/")[1:], 4) {
		f := Injection{Fault: Fault(fields[1]), For: duration(fields[3])}
		f.Worker, _ = strconv.Atoi(fields[0][1:]) // it matched digits
		f.Request, _ = strconv.Atoi(fields[2])    // or it is a time
		if f.Request == 0 && slices.Contains([]Fault{PauseBefore, Terminate, ClockAhead}, f.Fault) {
			f.At = duration(fields[2])
		} else if f.Request < 1 {
			err = invalid
		}
		if f.Worker < 1 || f.Worker > len(p.Starts) {
			err = invalid
		}
		p.Earlier, p.Injection = p.Injection, f
	}
	ok := m[4] == "" || slices.Contains(faults, p.Fault)
	if m[3] != "" {
		p.Fault = Reorder
		p.Order, ok = orders.Parse(m[3], len(p.Starts))
	}
	if !ok || !p.isPossible() {
		err = invalid
	}
	return p, err
}

func (p Plan) isPossible() bool {
	if p.Earlier.Fault != NoFault && (p.Shared || !p.Fault.hitsWorker() || !p.hasTwoFaults() && p.Earlier.Fault != ClockAhead) {
		return false
	}
	if p.Fault == Reorder && slices.Max(p.Starts) >= p.Stop {
		return false
	}
	return len(p.Starts) <= MaxWorkers && (!p.Shared || p.Fault == NoFault || p.Fault == SlowCall)
}

// without returns the plan without one worker, counted from 1. The others keep their commands.
func (p Plan) without(worker, commands int) Plan {
	var kept []int
	for i := range p.Starts {
		if commands > 1 && i != worker-1 {
			kept = append(kept, p.command(i)%commands)
		}
	}
	p.Starts = slices.Delete(slices.Clone(p.Starts), worker-1, worker)
	p.Commands, p.Shared = kept, p.Shared && len(p.Starts) > 1
	if p.Worker > worker {
		p.Worker--
	}
	if p.Earlier.Worker > worker {
		p.Earlier.Worker--
	}
	p.Order = p.Order.Without(worker)
	return p
}

const pauseScenario = "pause"

// scenario names the plan's fault in reports and baselines.
func (p Plan) scenario() string {
	switch {
	case p.Earlier.Fault == ClockAhead:
		return string(ClockAhead)
	case p.Fault.pauses(), p.Fault == Reorder: // the same bug shows under both
		return pauseScenario
	}
	return string(cmp.Or(p.Fault, "no-fault"))
}

// staggered returns the start times of n workers: 0, first, first+gap, and so on.
func staggered(n int, first, gap time.Duration) []time.Duration {
	starts := make([]time.Duration, n)
	for i := 1; i < n; i++ {
		starts[i] = max(first+time.Duration(i-1)*gap, 0).Round(time.Microsecond)
	}
	return starts
}

// disconnects reports whether a worker loses a connection.
func (p Plan) disconnects() bool {
	return slices.ContainsFunc(p.injections(), func(f Injection) bool { return f.Fault == LoseReply || f.Fault == LoseRequest })
}
