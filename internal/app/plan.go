package app

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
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
)

var faults = []Fault{PauseBefore, PauseAfter, LoseRequest, LoseReply, SlowCall, Crash, Terminate, Failover, Election, Outage}

func (f Fault) pauses() bool { return f == PauseBefore || f == PauseAfter }
func (f Fault) delays() bool { return f.pauses() || f == SlowCall }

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

	Fault Fault
	// Worker and Request, both counted from 1, are where the fault strikes. Without a Request,
	// PauseBefore strikes at the first instant from At on at which the worker runs.
	Worker, Request int
	At              time.Duration
	// For is the length of a pause, a slow call or an outage.
	For time.Duration
}

// String returns the plan in the form that [ParsePlan] reads, such as
// "0s,20ms/1m0s/w1/pause-after/3/4s". Requests to one replica are joined by "+", and "0s@2" uses
// the second command.
func (p Plan) String() string {
	var starts []string
	for _, s := range p.Starts {
		starts = append(starts, s.String())
	}
	for i, command := range p.Commands {
		starts[i] += fmt.Sprint("@", command+1)
	}
	text := strings.Join(starts, p.separator()) + "/" + p.Stop.String()
	if p.Fault != NoFault {
		where := strconv.Itoa(p.Request)
		if p.Request == 0 {
			where = p.At.String()
		}
		text += fmt.Sprintf("/w%d/%s/%s/%v", p.Worker, p.Fault, where, p.For)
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

var planPattern = regexp.MustCompile(`^([^/]+)/([^/]+)(?:/w(\d{1,2})/([a-z-]+)/([^/]+)/([^/]+))?$`)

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
	if p.Stop, p.Fault = duration(m[2]), Fault(m[4]); p.Fault != NoFault {
		p.Worker, _ = strconv.Atoi(m[3])  // it matched digits
		p.Request, _ = strconv.Atoi(m[5]) // or it is a time
		p.For = duration(m[6])
		if p.Fault == PauseBefore && p.Request == 0 {
			p.At = duration(m[5])
		} else if p.Request < 1 {
			err = invalid
		}
		if !slices.Contains(faults, p.Fault) || p.Worker < 1 || p.Worker > len(p.Starts) {
			err = invalid
		}
	}
	if len(p.Starts) > MaxWorkers || p.Shared && p.Fault != NoFault && p.Fault != SlowCall {
		err = invalid
	}
	return p, err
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
	return p
}

// scenario names the plan's fault in reports and baselines.
func (p Plan) scenario() string {
	if p.Fault.pauses() {
		return "pause"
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
