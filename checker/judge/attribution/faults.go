package attribution

import (
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/nemesis"
)

// The kinds of fault, as a history names them.
var (
	pause, stall            = nemesis.Pause{}.Kind(), nemesis.Stall{}.Kind()
	cut, partition          = nemesis.Cut{}.Kind(), nemesis.Partition{}.Kind()
	disconnect, delay       = nemesis.Disconnect{}.Kind(), nemesis.Delay{}.Kind()
	strike, loseReply       = nemesis.Strike{}.Kind(), nemesis.LoseReply{}.Kind()
	clock, clientClock      = nemesis.Clock{}.Kind(), nemesis.ClientClock{}.Kind()
	kill, flush, evict      = nemesis.Kill{}.Kind(), nemesis.Flush{}.Kind(), nemesis.Evict{}.Kind()
	failover, migrate       = nemesis.Failover{}.Kind(), nemesis.Migrate{}.Kind()
	errorReply, cancelsNext = nemesis.ErrorReply{}.Kind(), nemesis.CancelRelease{}.Kind()
)

// Fault is an injected fault with its size and the end of its effect.
type Fault struct {
	*facts.Fault
	// until is the last time at which a client can feel it.
	until int64
	// amount is the step of a clock or the length of a delay, or [facts.Never] if the history does not have it.
	amount int64
}

func (t *Trace) indexFaults() facts.TimeIndex[*Fault] {
	all := make([]*Fault, len(t.Faults))
	for i := range t.Faults {
		x := &Fault{Fault: &t.Faults[i], amount: facts.Never}
		if x.Size != nil {
			x.amount = int64(nemesis.Span(*x.Size).Of(t.History.Header.TTL))
		}
		x.until = t.endOfEffect(x)
		all[i] = x
		t.noteLostScripts(x)
	}
	return facts.NewTimeIndex(all, func(x *Fault) facts.Interval { return facts.Interval{From: x.Start, To: x.until} })
}

func (t *Trace) noteLostScripts(x *Fault) {
	if !x.is(kill) && !x.changesPrimary() && (!x.is(flush) || x.losesData()) {
		return
	}
	for _, node := range x.On {
		if _, ok := t.scriptsLost[node]; !ok {
			t.scriptsLost[node] = x.Start
		}
	}
}

func (x *Fault) is(kinds ...string) bool { return slices.Contains(kinds, x.Fault.Fault) }

func (x *Fault) affects(target string) bool { return slices.Contains(x.On, target) }

// changesPrimary reports whether another node takes over the keys.
func (x *Fault) changesPrimary() bool { return x.is(failover, history.Promotion, migrate) }

// breaksConnections reports whether a fault fails requests at once, so that its length does not matter.
func (x *Fault) breaksConnections() bool {
	return x.is(kill) || x.changesPrimary() || x.is(cut, partition) && x.Resets
}

// missesReply reports whether a fault loses or delays the reply to one command.
func (x *Fault) missesReply() bool {
	return x.Deed == history.LoseReply || x.Deed == history.DelayReply
}

// losesMessage reports whether a fault closes a connection in place of one request or reply.
func (x *Fault) losesMessage() bool {
	return x.is(loseReply) || x.Deed == history.LoseReply || x.Deed == history.LoseRequest
}

// length returns for how long a fault can hold up one request.
func (x *Fault) length() int64 {
	switch {
	case x.is(delay, strike):
		return x.amount
	case x.is(pause, stall, cut, partition, disconnect, errorReply):
		return x.Stop - x.Start
	}
	return facts.Never
}

func (t *Trace) endOfEffect(x *Fault) int64 {
	lateBy := time.Duration(min(max(x.amount, 0), facts.LongestWay*t.ttl))
	switch {
	case x.is(strike, loseReply) && x.amount == facts.Never:
		return t.struckBy(x)
	case x.is(strike):
		return facts.After(t.struckBy(x), lateBy)
	case x.is(delay):
		return facts.After(x.Stop, lateBy)
	case x.is(flush, evict):
		return t.timeOf(x.StartIndex)
	case x.changesPrimary() && len(x.On) == 2 && !x.is(migrate): // clients find the new primary within a lease
		return t.timeOf(x.StartIndex) + t.ttl
	case x.is(cut, partition, disconnect) && !x.breaksConnections(): // TCP backs off
		return x.Felt(t.History.Header.TTL)
	}
	return x.Stop
}

// struckBy returns a time by which a fault on the nth matching command had hit it. The trace may lack some
// commands, so the fault may have come sooner.
func (t *Trace) struckBy(x *Fault) int64 {
	struck, ok := x.Struck()
	if !ok {
		return t.End
	}
	if at, ok := t.NthRequest(x.Fault, struck.Nth); ok {
		return t.answeredBy(x, struck.Client, at)
	}
	want := strings.TrimSuffix(strings.ToUpper(struck.Name), "SHA")
	remaining := struck.Nth
	commands := t.commands[link{struck.Client, struck.Node}]
	key := "" // a script has an event for each of its keys, so only one key counts
	for _, i := range commands[sort.SearchInts(commands, x.StartIndex):] {
		s := t.History.Events[i].Server
		isMatch := want == "" || want == strings.TrimSuffix(s.Cmd, "SHA")
		isTrigger := t.timeOf(i) == x.Start // a further key of the script that has started the fault
		if isMatch && !isTrigger && !facts.IsError(s.Reply) && (key == "" || key == s.Key) {
			key, remaining = s.Key, remaining-1
		}
		if remaining <= 0 {
			return t.timeOf(i)
		}
	}
	return t.End
}

// answeredBy returns when a fault can last have hit the reply to a request that arrived at a time. A server may keep
// the request of a waiter until the lock is free.
func (t *Trace) answeredBy(x *Fault, client string, arrived int64) int64 {
	if !x.missesReply() && !x.is(loseReply) {
		return arrived
	}
	for _, a := range t.byClient[client] {
		if a.Invoked <= arrived && arrived < a.Done {
			return a.Done - 1
		}
	}
	return arrived
}

// faultDuring returns the first fault that satisfies match and could be felt in [from, to], or nil.
func (t *Trace) faultDuring(from, to int64, match func(*Fault) bool) *Fault {
	for _, x := range t.faults.During(from, to) {
		if match(x) {
			return x
		}
	}
	return nil
}

// wasReset reports whether a node restarted, or gained or lost the role of the primary, in [from, to].
func (t *Trace) wasReset(node string, from, to int64) bool {
	return nil != t.faultDuring(from, to, func(x *Fault) bool {
		isOver := len(x.On) == 2 && !x.is(kill, migrate) && t.timeOf(x.StartIndex) < from
		return (x.is(kill) || x.changesPrimary()) && x.affects(node) && !isOver
	})
}

// gain returns how far a fault moved a clock forward in [from, to]. Healing a clock that is behind is a step forward.
func (x *Fault) gain(from, to int64) int64 {
	isHealed := x.StopIndex >= 0 && from <= x.Stop && x.Stop <= to
	switch {
	case x.Rate > 1:
		return int64((x.Rate - 1) * float64(max(0, min(to, x.Stop)-max(from, x.Start))))
	case x.Rate > 0 && isHealed:
		return int64((1 - x.Rate) * float64(x.Stop-x.Start))
	case x.Rate > 0:
		return 0
	case x.amount > 0 && (x.Start >= from || x.amount == facts.Never):
		return x.amount
	case x.amount < 0 && isHealed:
		return -x.amount
	}
	return 0
}
