package judge

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/nemesis"
)

// This file finds the steps of a lock that may have sent a command. It reads only the history, so it also serves real
// servers, adapters without stacks, and locks that send from other goroutines.

// stragglerShare is the fraction of a TTL for which a call's requests may still arrive after it has returned.
const stragglerShare = 100

// spans has the times at which each step was active, sorted and joined.
type spans map[string][]facts.Interval

// during returns the steps that were active at some time in an interval.
func (s spans) during(in facts.Interval) (steps Set) {
	for step, times := range s {
		if len(facts.Touching(times, in)) > 0 {
			steps = steps.With(step)
		}
	}
	return steps
}

// activity is what one client has done.
type activity struct {
	// calls has its calls, and all also the holds during which a renewer may have run.
	calls, all spans
	// unsettled is like all, without the calls that the only node has confirmed at once. Those leave no request behind.
	unsettled spans
}

// activityOf returns the activity of a client, which it gathers once.
func (e *evidence) activityOf(client string) *activity {
	if a := e.activities[client]; a != nil {
		return a
	}
	a := &activity{calls: spans{}, all: spans{}, unsettled: spans{}}
	add := func(invoke *history.Event, end int64, isOK bool) {
		step, call := stepOfCall[invoke.Op.F], facts.Interval{From: invoke.T, To: end}
		a.calls[step], a.all[step] = append(a.calls[step], call), append(a.all[step], call)
		isPrompt := call.From < call.To && call.To-call.From <= e.Slight()
		if !isOK || !isPrompt || e.Quorum() > 1 {
			a.unsettled[step] = append(a.unsettled[step], call)
		}
	}
	pending := map[int]*history.Event{} // by process
	for i, event := range e.History.Events {
		switch op := event.Op; {
		case op == nil || op.Client != client || op.Type == history.Note || stepOfCall[op.F] == "":
		case op.Type == history.Invoke:
			pending[op.Process] = &e.History.Events[i]
		case pending[op.Process] != nil:
			add(pending[op.Process], event.T, op.Type == history.OK)
			delete(pending, op.Process)
		}
	}
	for _, invoke := range pending {
		add(invoke, e.End, false)
	}
	for _, running := range e.LeftRunning(client) { // holdfast releases a grant that comes after its caller has left
		a.all[stepRelease] = append(a.all[stepRelease], running)
		a.unsettled[stepRelease] = append(a.unsettled[stepRelease], running)
	}
	if e.renews() {
		holds := e.holdsOf(client)
		a.all[stepRenew] = append(a.all[stepRenew], holds...)
		a.unsettled[stepRenew] = append(a.unsettled[stepRenew], holds...)
	}
	for _, s := range []spans{a.calls, a.all, a.unsettled} {
		for step := range s {
			s[step] = facts.Joined(s[step])
		}
	}
	e.activities[client] = a
	return a
}

// holdsOf returns the times from each grant to the end of its release.
func (e *evidence) holdsOf(client string) (holds []facts.Interval) {
	for _, a := range e.AcquisitionsOf(client) {
		hold := facts.Interval{From: a.Done, To: e.End}
		if a.ReleaseDoneIndex >= 0 {
			hold.To = a.ReleaseDone
		}
		if a.Held() {
			holds = append(holds, hold)
		}
	}
	return holds
}

// sendersOf returns every step that may have sent a command. The call during which it arrives is only one of them:
//
//	0    c1's acquire times out behind a slow link, and its clean-up sends a DEL
//	1    c1 acquires, and then calls release
//	1.1  the DEL arrives
func (e *evidence) sendersOf(command int) Set {
	s, at, ttl := e.History.Events[command].Server, e.History.Events[command].T, int64(e.History.Header.TTL)
	a := e.activityOf(s.Client)
	if step := e.soleRequestOf(a, command); step != "" {
		return Set(step)
	}
	steps := a.all.during(facts.Interval{From: at - ttl/stragglerShare - e.Slack(), To: at + e.Slack()})
	earliest := at - facts.LongestWay*ttl
	for x := range e.FaultsNear(earliest, at) {
		trigger := triggerOf(e.History.Events[x.StartIndex].Nemesis)
		// After an error, a step may try again in the background. A paused client sends nothing that could be late.
		makesLate := trigger == triggerError || trigger == triggerDelay && x.Fault != nemesis.Pause{}.Kind()
		isRecent := x.Start <= at && x.Ends() >= earliest
		if makesLate && isRecent && x.Between(s.Client, s.Node) {
			steps = steps.With(a.unsettled.during(facts.Interval{From: x.Start, To: min(x.Ends(), at)}).Items()...)
		}
	}
	return steps
}

// soleRequestOf returns the step of the one brief call during which a command has arrived, if nothing else that
// writes has reached the node from its client. That call would otherwise have waited for nothing.
func (e *evidence) soleRequestOf(a *activity, command int) (step string) {
	s, at := e.History.Events[command].Server, e.History.Events[command].T
	var call facts.Interval
	for candidate, calls := range a.calls {
		for _, in := range facts.Touching(calls, facts.Interval{From: at, To: at}) {
			if step != "" {
				return ""
			}
			step, call = candidate, in
		}
	}
	if step == "" || call.To-call.From > e.Slight() {
		return ""
	}
	_, later := facts.SplitAt(e.Keys.ByClient[s.Client], call.From)
	sent, _ := facts.SplitAt(later, call.To+1)
	isOtherWrite := func(t *facts.Touch) bool {
		return t.Index != command && t.Node == s.Node && t.Key == s.Key && t.Writes()
	}
	if slices.ContainsFunc(sent, isOtherWrite) {
		return ""
	}
	return step
}
