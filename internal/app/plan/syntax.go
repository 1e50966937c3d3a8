package plan

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/orders"
)

// String returns the plan in the form that [Parse] reads, such as "0s,20ms/1m0s/w1/pause-after/3/4s"
// or "0s,0s/1m0s/order/1x3.2". Requests to one replica are joined by "+", "0s@2" uses the second
// command, and a last start such as "2s=1" goes to the first replica. Several programs follow the stop, and name
// the workers: "0s/1m0s/web=2,mail=2/mail.2/crash/3/0s". The first fault may end with its [Supervision].
func (p Plan) String() string {
	var starts []string
	for _, s := range p.Starts {
		starts = append(starts, s.String())
	}
	for i, command := range p.Commands {
		starts[i] += fmt.Sprint("@", command+1)
	}
	if p.Revisits {
		starts[len(starts)-1] += revisit
	}
	text := strings.Join(starts, p.separator()) + "/" + p.Stop.String()
	if p.Programs != nil {
		text += "/" + p.Programs.String()
	}
	if p.ColdStart {
		text += "/cold"
	}
	if p.Directories {
		text += "/dirs"
	}
	if p.Ordered {
		text += "/order/" + p.Order.String()
	}
	for _, f := range p.Faults {
		where := strconv.Itoa(f.Request)
		if f.Request == 0 {
			where = f.At.String()
		}
		text += fmt.Sprintf("/%s/%s/%s/%v", p.Name(f.Worker), f.Kind, where, f.For)
		if f.Then != "" {
			text += "/" + string(f.Then)
		}
	}
	if p.Probe > 0 {
		text += "/probe/" + p.Probe.String()
	}
	return strings.ReplaceAll(text, "µ", "u")
}

const revisit = "=1"

func (p Plan) separator() string {
	if p.Shared {
		return "+"
	}
	return ","
}

const faultPattern = `/` + workerPattern + `/[a-z-]+/[^/]+/[^/]+`

// syntax has the groups starts, stop, programs, cold, dirs, order, first fault, supervision, second fault and probe.
var syntax = regexp.MustCompile(`^([^/]+)/([^/]+)(?:/(` + programsPattern + `))?(/cold)?(/dirs)?` +
	`(?:/order/([^/]+)|(` + faultPattern + `)?(?:/((?:no-)?restart))?(` + faultPattern + `)?(?:/probe/([^/]+))?)$`)

// Parse reads what [Plan.String] writes.
func Parse(text string) (Plan, error) {
	var p parser
	if !p.parse(text) || !p.isPossible() {
		return Plan{}, fmt.Errorf("%q is not a plan: copy it from the Replay line of a finding", text)
	}
	return p.Plan, nil
}

// parser fills in a plan, and remembers whether any part was invalid.
type parser struct {
	Plan
	invalid bool
}

func (p *parser) require(ok bool) { p.invalid = p.invalid || !ok }

func (p *parser) parse(text string) bool {
	m := syntax.FindStringSubmatch(text)
	if m == nil {
		return false
	}
	starts, stop, programs, order, probe := m[1], m[2], m[3], m[6], m[10]
	p.ColdStart, p.Directories = m[4] != "", m[5] != ""
	for program := range strings.FieldsFuncSeq(programs, func(r rune) bool { return r == ',' }) {
		p.addProgram(program)
	}
	starts, p.Revisits = strings.CutSuffix(starts, revisit)
	p.Shared = strings.LastIndex(starts, "+") > 0 && !strings.Contains(starts, ",")
	for start := range strings.SplitSeq(starts, p.separator()) {
		p.addStart(start)
	}
	p.Stop = p.duration(stop)
	p.addFault(m[7], Supervision(m[8]))
	p.addFault(m[9], "")
	if order != "" {
		p.Order, p.Ordered = orders.Parse(order, p.Workers())
		p.require(p.Ordered)
	}
	if probe != "" {
		p.Probe = p.duration(probe)
		p.require(p.Probe > p.Stop+p.FaultTime() && len(p.Starts) < MaxWorkers)
	}
	return !p.invalid
}

func (p *parser) duration(text string) time.Duration {
	d, err := time.ParseDuration(text)
	p.require(err == nil && d >= 0 && d <= MaxTime)
	return d
}

func (p *parser) addStart(text string) {
	start, commandText, hasCommand := strings.Cut(text, "@")
	p.Starts = append(p.Starts, p.duration(start))
	if !hasCommand {
		return
	}
	command, _ := strconv.Atoi(commandText) // an error leaves 0, which is out of range
	p.Commands = append(p.Commands, command-1)
	p.require(command >= 1 && command <= MaxWorkers)
	p.require(len(p.Commands) == len(p.Starts))
}

func (p *parser) addFault(text string, then Supervision) {
	if text == "" {
		p.require(then == "")
		return
	}
	fields := strings.Split(text, "/")
	worker, kind, where, length := fields[1], Kind(fields[2]), fields[3], fields[4]
	_, known := kinds[kind]
	p.require(known)
	f := Fault{Kind: kind, Worker: p.worker(worker), For: p.duration(length), Then: then}
	f.Request, _ = strconv.Atoi(where) // an error leaves 0, which means a time
	if f.Request == 0 && kind.has(timed) && f.Worker <= p.Workers() {
		f.At = p.duration(where)
	} else {
		p.require(f.Request >= 1)
	}
	p.Faults = append(p.Faults, f)
}

// isPossible reports whether the runner can execute this combination of faults.
func (p Plan) isPossible() bool {
	last := p.Last().Kind
	// A pause stops the whole of a shared replica, which is the first worker's.
	pausesReplica := len(p.Faults) > 0 && p.Faults[0].Kind == PauseAfter && p.Faults[0].Worker == 1
	switch {
	case len(p.Starts) > MaxWorkers, last == ClockAhead:
		return false
	case p.ColdStart && (p.Shared || p.Revisits), p.Shared && p.Last().Then == Restarted:
		return false
	case p.Revisits:
		return len(p.Starts) > 1 && !p.Shared && p.IsCalm()
	case p.Ordered:
		return !p.Shared && slices.Max(p.Starts) < p.Stop
	case len(p.Faults) > 1:
		first := p.Faults[0].Kind
		mayComeFirst := first.HitsWorker() || first.has(leadsPause)
		return mayComeFirst && last.HitsWorker() && (!p.Shared || (pausesReplica && last == SlowCall))
	}
	return !p.Shared || p.IsCalm() || last == SlowCall || pausesReplica
}
