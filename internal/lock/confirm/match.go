package confirm

import (
	"slices"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/history"
)

// matched maps the known stacks from the events of got to those of want. It goes client by client,
// as long as the client's actions and replies agree in both. Times may differ.
func matched(want, got []history.Event, known map[int]callStack) map[int]callStack {
	all := map[int]callStack{}
	there := byClient(got)
	for client, here := range byClient(want) {
		for n, i := range here {
			if n == len(there[client]) || actionOf(want[i]) != actionOf(got[there[client][n]]) {
				break
			}
			if stack, ok := known[there[client][n]]; ok {
				all[i] = stack
			}
		}
	}
	return all
}

// byClient returns the event indices of each client's calls and commands.
func byClient(events []history.Event) map[string][]int {
	all := map[string][]int{}
	for i, ev := range events {
		if client := actionOf(ev).client; client != "" {
			all[client] = append(all[client], i)
		}
	}
	return all
}

// clientAction is a client's call or command, without its time.
type clientAction struct {
	client, what, kind, on, node, outcome, owner string
	thread, acq                                  int
	gone                                         bool
}

func actionOf(ev history.Event) clientAction {
	switch {
	case ev.Op != nil:
		o := ev.Op
		return clientAction{client: o.Client, what: o.F, kind: string(o.Type) + o.Mode, on: o.Lock, outcome: o.Code, thread: o.Thread, acq: o.Acq}
	case ev.Server != nil:
		s := ev.Server
		return clientAction{client: s.Client, what: s.Cmd, kind: "command", on: s.Key, node: s.Node, outcome: s.Reply, owner: s.Owner, gone: s.PTTL == -2}
	}
	return clientAction{}
}

// severalCalls stands for the calls of a client whose threads are in different ones.
const severalCalls = "several"

// callsDuring returns, for each command, the call that its client was in. It is empty between calls.
func callsDuring(events []history.Event) map[int]string {
	during, pending := map[int]string{}, map[string][]string{}
	for i, e := range events {
		switch {
		case isLockCall(e.Op) && e.Op.Type == history.Invoke:
			pending[e.Op.Client] = append(pending[e.Op.Client], e.Op.F)
		case isLockCall(e.Op):
			if n := slices.Index(pending[e.Op.Client], e.Op.F); n >= 0 {
				pending[e.Op.Client] = slices.Delete(pending[e.Op.Client], n, n+1)
			}
		case isCommand(e):
			for _, call := range pending[e.Server.Client] {
				if during[i] != "" && during[i] != call {
					call = severalCalls
				}
				during[i] = call
			}
		}
	}
	return during
}

// likeness is what the commands from one line have in common in runs that differ.
type likeness struct {
	cmd, during, reply string
	isGone, isOwn      bool
}

func likenessOf(s *history.Server, during string) likeness {
	reply := s.Reply
	if n, err := strconv.Atoi(reply); err == nil && n > 1 { // a TTL or a counter
		reply = "many"
	}
	return likeness{strings.TrimSuffix(s.Cmd, "SHA"), during, reply, s.PTTL == -2, facts.OwnerOf(s.Owner) == s.Client}
}

// addAlike gives each command of want that has no stack in all the frames, from the innermost on, that every
// command like it has in got. So a run that is not reproducible has lines where there is no doubt.
func addAlike(all map[int]callStack, want, got []history.Event, known map[int]callStack) {
	common, during := map[likeness]callStack{}, callsDuring(got)
	for i, stack := range known {
		like := likenessOf(got[i].Server, during[i])
		if before, ok := common[like]; ok {
			n := 0
			for n < min(len(before), len(stack)) && before[n] == stack[n] {
				n++
			}
			stack = stack[:n]
		}
		common[like] = stack
	}
	during = callsDuring(want)
	for i, e := range want {
		if !isCommand(e) || all[i] != nil {
			continue
		}
		if stack := common[likenessOf(e.Server, during[i])]; len(stack) > 0 {
			all[i] = stack
		}
	}
}
