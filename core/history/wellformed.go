package history

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Problem is one way in which a history is malformed.
type Problem struct {
	// Index is the index of the event, or -1 for the header.
	Index int
	Text  string
}

// Line is the line number of the problem in the file.
func (p Problem) Line() int { return p.Index + 2 }

// String returns the line number and the problem.
func (p Problem) String() string {
	if p.Index < 0 {
		return fmt.Sprintf("line 1: %s", p.Text)
	}
	return fmt.Sprintf("line %d (event %d): %s", p.Line(), p.Index, p.Text)
}

// Longest is the maximum duration of a run and of any duration in its header. The sum of a few
// such durations fits in an int64 of nanoseconds.
const Longest = 100 * 365 * 24 * time.Hour

// Validate returns the ways in which a history is malformed. A malformed history indicates a
// bug in the program that recorded it, and allows no conclusion about the lock.
//
// An invoke without a completion is valid anywhere: the run was stopped or the client crashed,
// and the call is treated as info.
func Validate(h *History) []Problem {
	f := &validator{
		processes: map[int]*processState{},
		acqs:      map[int]*acqState{},
		faults:    map[int]*faultState{},
	}
	f.header(&h.Header)
	last := int64(0)
	for i := range h.Events {
		e := &h.Events[i]
		f.index = i
		switch {
		case e.T > int64(Longest):
			f.problem("its time is %d, more than a hundred years after the start of the run", e.T)
		case e.T < 0:
			f.problem("its time is %d, before the start of the run", e.T)
		case e.T < last:
			f.problem("its time %d is earlier than that of the previous event, %d", e.T, last)
		}
		last = max(last, e.T)
		f.event(e)
	}
	return f.problems
}

// validator holds the state of one pass over a history.
type validator struct {
	index           int
	problems        []Problem
	processes       map[int]*processState
	acqs            map[int]*acqState
	faults          map[int]*faultState
	final           bool
	resourceVersion *int64 // the resource's current version; nil before its first event
}

type processState struct {
	client  string
	pending *Op
	// ended is the reason why the process may have no more events, or empty.
	ended string
}

type acqState struct{ client, lock string }

type faultState struct {
	fault   string
	stopped bool
}

func (f *validator) problem(format string, args ...any) {
	f.problems = append(f.problems, Problem{Index: f.index, Text: fmt.Sprintf(format, args...)})
}

func (f *validator) header(h *Header) {
	f.index = -1
	if h.Schema != Schema {
		f.problem("the schema is %q, want %q", h.Schema, Schema)
	}
	if max(h.TTL, h.LivenessBound, h.Waits) > Longest {
		f.problem("the TTL, the liveness bound or the wait is longer than a hundred years")
	}
	if h.MinHold < 0 || h.MinHold > Longest {
		f.problem("the minimum hold time is %d, want at least 0 and at most a hundred years", h.MinHold)
	}
	if h.TTL <= 0 {
		f.problem("the TTL is %d, want more than 0", h.TTL)
	}
	if !(h.Drift >= 0 && h.Drift < 1) {
		f.problem("the drift is %v, want a fraction of the TTL, at least 0 and less than 1", h.Drift)
	}
	if h.LivenessBound < 0 || h.Nodes < 0 {
		f.problem("the liveness bound or the number of nodes is negative")
	}
	if h.Clients < 1 {
		f.problem("the number of clients is %d, want at least one", h.Clients)
	}
	if h.Quorum < 0 || h.Quorum > h.Nodes {
		f.problem("the quorum is %d of %d nodes, want between 0 (meaning a majority) and the number of nodes", h.Quorum, h.Nodes)
	}
	if !slices.Contains([]string{"", KindRW, KindSemaphore}, h.Kind) {
		f.problem("the lock's kind is %q, want %s, %s or none", h.Kind, KindRW, KindSemaphore)
	}
	if h.Permits < 0 || (h.Permits > 0) != (h.Kind == KindSemaphore) {
		f.problem("the lock has %d permits and the kind %q: a semaphore must have permits, and other kinds must not", h.Permits, h.Kind)
	}
	for i, g := range h.Given {
		if slices.ContainsFunc(h.Given[:i], func(x Given) bool { return x.Node == g.Node }) {
			f.problem("node %s was given to the lock twice", g.Node)
		}
	}
	if !slices.Contains([]string{"", "plain", "guarded", "checked", "issuing"}, h.Resource) {
		f.problem("the resource is %q, want plain or guarded", h.Resource)
	}
}

func (f *validator) event(e *Event) {
	if err := e.checkOnePart(); err != nil {
		f.problem("%v", err)
		return
	}
	switch {
	case e.Op != nil:
		f.op(e.Op)
	case e.Nemesis != nil:
		f.nemesis(e.Nemesis)
	case e.Server != nil:
		f.server(e.Server)
	case e.Resource != nil:
		f.resource(e.Resource)
	case e.Stall != nil:
		f.stall(e.Stall)
	case e.Entry != nil:
		f.entry(e.Entry)
	case e.Request != nil:
		f.request(e.Request)
	}
}

func (f *validator) stall(s *Stall) {
	if s.On == "" {
		f.problem("a stall event names no participant")
	}
	if s.Longest <= 0 || s.Longest > s.Lost || s.Lost > s.For || s.For > Longest {
		f.problem("in an interval of %d ns, stalls total %d and the longest is %d: want positive values, each no greater than the previous one", s.For, s.Lost, s.Longest)
	}
}

var (
	calls = []string{Acquire, Release, Extend, Read, Write}
	notes = []string{Lost, Check, Abandon, Renewal, Worked, Crash, Phase}
)

func (f *validator) op(op *Op) {
	if op.Type == Note {
		f.note(op)
		return
	}
	if !slices.Contains([]Type{Invoke, OK, Fail, Info}, op.Type) {
		f.problem("the type %q is not one of invoke, ok, fail, info and note", op.Type)
		return
	}
	if !slices.Contains(calls, op.F) {
		f.problem("the op %q is not one of %s", op.F, strings.Join(calls, ", "))
		return
	}
	p := f.process(op)
	if p.ended != "" {
		f.problem("%s %s by process %d, which ended: %s", op.F, op.Type, op.Process, p.ended)
		return
	}
	if op.Type == Invoke {
		f.invoke(p, op)
		return
	}
	f.complete(p, op)
}

func (f *validator) process(op *Op) *processState {
	p := f.processes[op.Process]
	if p == nil {
		p = &processState{client: op.Client}
		f.processes[op.Process] = p
	}
	if op.Client == "" {
		f.problem("%s %s names no client", op.F, op.Type)
	} else if p.client != op.Client {
		f.problem("process %d belongs to client %s, not to %s", op.Process, p.client, op.Client)
	}
	return p
}

func (f *validator) invoke(p *processState, op *Op) {
	if p.pending != nil {
		f.problem("process %d invokes %s while its %s has not completed", op.Process, op.F, p.pending.F)
	}
	p.pending = op
	if op.F != Acquire {
		f.checkAcquisition(op)
		return
	}
	if !slices.Contains([]string{"", Reading, Writing}, op.Mode) {
		f.problem("the mode of an acquire is %q, want %s, %s or none", op.Mode, Reading, Writing)
	}
	switch {
	case op.Acq <= 0:
		f.problem("an acquire has no acquisition id")
	case f.acqs[op.Acq] != nil:
		f.problem("acquisition %d was already invoked", op.Acq)
	default:
		f.acqs[op.Acq] = &acqState{client: op.Client, lock: op.Lock}
	}
}

func (f *validator) complete(p *processState, op *Op) {
	in := p.pending
	p.pending = nil
	switch {
	case in == nil:
		f.problem("process %d completes %s without an invoke", op.Process, op.F)
	case in.F != op.F:
		f.problem("process %d completes %s, but it had invoked %s", op.Process, op.F, in.F)
	case in.Acq != op.Acq:
		f.problem("%s %s belongs to acquisition %d, but its invoke belonged to %d", op.F, op.Type, op.Acq, in.Acq)
	}
	if op.Type == Info {
		p.ended = "its " + op.F + " had an unknown outcome"
	}
}

// checkAcquisition checks that an op or note refers to an acquisition of its own client.
func (f *validator) checkAcquisition(op *Op) {
	a := f.acqs[op.Acq]
	switch {
	case a == nil:
		f.problem("%s refers to acquisition %d, which was never invoked", op.F, op.Acq)
	case a.client != op.Client:
		f.problem("%s by %s refers to acquisition %d of %s", op.F, op.Client, op.Acq, a.client)
	case op.Lock != "" && a.lock != "" && op.Lock != a.lock:
		f.problem("%s on lock %s refers to acquisition %d of lock %s", op.F, op.Lock, op.Acq, a.lock)
	}
}

// note checks a standalone event. A loss notice arrives on its own goroutine, so it may
// appear in the middle of a call or after the process's last call.
func (f *validator) note(op *Op) {
	switch op.F {
	case Phase:
		f.phase(op)
	case Crash:
		f.crash(op)
	case Lost:
		f.checkAcquisition(op)
	case Check, Abandon, Renewal, Worked:
		if p := f.process(op); p.ended != "" {
			f.problem("note %s by process %d, which ended: %s", op.F, op.Process, p.ended)
		}
		f.checkAcquisition(op)
	default:
		f.problem("the note %q is not one of %s", op.F, strings.Join(notes, ", "))
	}
}

func (f *validator) phase(op *Op) {
	if op.Error == "" {
		f.problem("a phase note names no phase")
	}
	if op.Error == "final" {
		if f.final {
			f.problem("the final phase begins a second time")
		}
		f.final = true
	}
}

// crash ends all processes of the client that have been seen so far. The
// client may be started again; its threads are new processes then.
func (f *validator) crash(op *Op) {
	if op.Client == "" {
		f.problem("a crash note names no client")
		return
	}
	for _, p := range f.processes {
		if p.client == op.Client {
			p.ended = "its client crashed"
		}
	}
}

func (f *validator) nemesis(n *Nemesis) {
	if n.Fault == "" {
		f.problem("a nemesis event names no fault")
	}
	started := f.faults[n.ID]
	switch n.Phase {
	case Never, Skipped: // not paired with another event
	case Start:
		if started != nil {
			f.problem("fault %d starts a second time", n.ID)
			return
		}
		if n.Took < 0 {
			f.problem("fault %d took %d ns to start", n.ID, n.Took)
		}
		f.faults[n.ID] = &faultState{fault: n.Fault}
	case Stop:
		switch {
		case started == nil:
			f.problem("fault %d (%s) stops but has not started", n.ID, n.Fault)
			return
		case started.stopped:
			f.problem("fault %d (%s) stops a second time", n.ID, n.Fault)
		case started.fault != n.Fault:
			f.problem("fault %d stops as %s but started as %s", n.ID, n.Fault, started.fault)
		}
		started.stopped = true
	default:
		f.problem("the nemesis phase %q is not one of start, stop, never and skipped", n.Phase)
	}
}

func (f *validator) server(s *Server) {
	if s.Node == "" || s.Cmd == "" || s.Key == "" {
		f.problem("a server event needs node, cmd and key; it has %q, %q and %q", s.Node, s.Cmd, s.Key)
	}
	if s.PTTL < -2 {
		f.problem("a server event has a PTTL of %d, below -2", s.PTTL)
	}
}

func (f *validator) resource(r *Resource) {
	if r.Client == "" {
		f.problem("a resource event names no client")
	}
	if r.F != Read && r.F != Write {
		f.problem("a resource event is %q, neither read nor write", r.F)
	}
	if f.acqs[r.Acq] == nil {
		f.problem("a %s refers to acquisition %d, which was never invoked", r.F, r.Acq)
	}
	if r.Applied && r.Refused != "" {
		f.problem("a %s was both applied and refused (%s)", r.F, r.Refused)
	}
	switch {
	case f.resourceVersion != nil && r.Before != *f.resourceVersion:
		f.problem("a %s by %s found version %d, but the previous event left version %d", r.F, r.Client, r.Before, *f.resourceVersion)
	case r.F == Write && r.Applied && r.Version <= r.Before:
		f.problem("a write by %s produced version %d from version %d, want a newer one", r.Client, r.Version, r.Before)
	case r.F == Write && (r.Seen < 0 || r.Seen > r.Before):
		f.problem("a write by %s had read version %d, which did not exist before version %d", r.Client, r.Seen, r.Before)
	case !(r.F == Write && r.Applied) && r.Version != r.Before:
		f.problem("a %s by %s wrote nothing but produced version %d from version %d", r.F, r.Client, r.Version, r.Before)
	}
	f.resourceVersion = &r.Version
}
