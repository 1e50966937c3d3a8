package demonstrate

import "github.com/holdfast-io/holdfast/history"

// firstDifference returns the index of the first event in which two runs differ, or -1.
func firstDifference(a, b []history.Event) int {
	for i := range min(len(a), len(b)) {
		if a[i].String() != b[i].String() {
			return i
		}
	}
	if len(a) != len(b) {
		return min(len(a), len(b))
	}
	return -1
}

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
