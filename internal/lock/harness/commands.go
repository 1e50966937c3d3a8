package harness

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/nemesis"
)

// The trace of a real server arrives after the client has its reply, so a trigger on a command watches the proxies:
//
//	n1       executes c1's SET, and replies
//	proxy    holds the reply, and reports the command
//	nemesis  the trigger fires: SIGSTOP, waits until c1 has stopped
//	proxy    forwards the reply into the socket of the stopped process

// commandWatch passes the commands that the proxies report to the nemesis.
type commandWatch struct {
	clock   func() int64
	stalls  *stalls
	observe atomic.Pointer[func(history.Event)] // nil until the run begins
	// turns has a mutex for each client. While one of its replies waits for a fault, so do those on its other
	// connections, or a quorum lock could finish its call with them.
	turns map[string]*sync.Mutex
}

func newCommandWatch(clients int, clock func() int64, stalls *stalls) *commandWatch {
	w := &commandWatch{clock: clock, stalls: stalls, turns: map[string]*sync.Mutex{}}
	for i := range clients {
		w.turns[cluster.ClientName(i+1)] = new(sync.Mutex)
	}
	return w
}

// callbackFor returns [process.Config.OnCommand] for a plan, which is nil unless a command triggers one of its steps.
func (w *commandWatch) callbackFor(p nemesis.Plan) func(history.Server) {
	if !slices.ContainsFunc(p, func(s nemesis.Step) bool { return s.When.Command != "" }) {
		return nil
	}
	return w.answered
}

func (w *commandWatch) answered(ev history.Server) {
	observe := w.observe.Load()
	if observe == nil {
		return
	}
	turn := w.turns[ev.Client]
	turn.Lock()
	defer turn.Unlock()
	began := w.clock()
	(*observe)(history.Event{T: began, Server: &ev})
	// A slow injection, such as the kill of a container, delays the client's call. The lock is not to blame for that.
	if held := time.Duration(w.clock() - began); held >= w.stalls.slot {
		w.stalls.add(history.Event{T: began, Stall: &history.Stall{On: ev.Client, For: held, Lost: held, Longest: held}})
	}
}

var _ nemesis.CommandSource = (*procRun)(nil)

// WatchCommands implements [nemesis.CommandSource].
func (r *procRun) WatchCommands(observe func(history.Event)) { r.commands.observe.Store(&observe) }
