package sim

import (
	"slices"
	"strings"
)

// A server in an error state refuses only some commands. OOM rejects a SET but allows a DEL, so a lock
// can be released on a node where it cannot be acquired. As in Redis, the command flags decide.

// requestTraits are the properties of a request that a server checks before running it. For an EXEC they
// cover all queued commands.
type requestTraits struct {
	name        string
	own         flags // of the command itself
	some, every flags // the union and the intersection over all commands
	keyed       bool  // it names keys
	script      bool
}

// errorState is a state in which a server refuses some commands, with an error that begins with word.
type errorState struct {
	word    string
	refuses func(o requestTraits) bool
}

// errorStates are in the order in which Redis checks them.
var errorStates = []errorState{
	{"NOAUTH", func(o requestTraits) bool { return o.own&noauth == 0 }},
	{"CLUSTERDOWN", func(o requestTraits) bool { return o.keyed }},
	{"OOM", func(o requestTraits) bool { return o.some&denyoom != 0 }},
	{"MISCONF", func(o requestTraits) bool { return o.some&write != 0 || o.name == "PING" }},
	{"NOREPLICAS", func(o requestTraits) bool { return o.some&write != 0 }},
	{"READONLY", func(o requestTraits) bool { return o.some&write != 0 }},
	{"MASTERDOWN", func(o requestTraits) bool { return o.every&stale == 0 }},
	{"LOADING", func(o requestTraits) bool { return o.every&loading == 0 }},
	{"BUSY", func(o requestTraits) bool { return o.own&busy == 0 }},
	{"NOSCRIPT", func(o requestTraits) bool { return strings.HasPrefix(o.name, "EVALSHA") }},
	// Any other error has no known state, so it applies to all key commands and scripts.
	{"", func(o requestTraits) bool { return o.keyed || o.script }},
}

// readOnlyState is the state of a replica. masterDownState is the first state that Redis checks after
// the restrictions of subscribed mode.
var readOnlyState, masterDownState = errorStateOf("READONLY"), errorStateOf("MASTERDOWN")

const errReadOnly = "READONLY You can't write against a read only replica."

// errorStateOf returns the index in errorStates for an error reply.
func errorStateOf(reply string) int {
	word, _, _ := strings.Cut(reply, " ")
	if i := slices.IndexFunc(errorStates, func(m errorState) bool { return m.word == word }); i >= 0 {
		return i
	}
	return len(errorStates) - 1
}

// currentErrorState returns the node's index in errorStates, or -1 if no error is injected.
func (n *node) currentErrorState() int {
	if n.errReply == "" {
		return -1
	}
	return errorStateOf(n.errReply)
}

// lookupCommand returns the spec of a request's command, and an error message if the request is invalid.
func (n *node) lookupCommand(name string, args []string, nested bool) (c commandSpec, problem string) {
	c, known := n.find(name, args, nested)
	if problem = c.problem(known, args, nested); problem == "" {
		return c, ""
	}
	if known {
		n.noteUnknownOption(name, args, c, problem)
	} else if what := unknownFeature(name, args); what != "" && !n.isOld() {
		return c, n.world.recordUnsimulated(what)
	}
	return c, problem
}

// refusal returns the error with which the node rejects a client's command before running it, or "".
func (n *node) refusal(s *nodeSession, name string, args []string, c commandSpec) string {
	if s.tx.open && c.flags&nomulti != 0 {
		return "ERR Command not allowed inside a transaction"
	}
	if n.errReply == "" && !n.replica {
		return n.subscribedModeError(s, name, args)
	}
	o, now := n.traitsOf(s, name, args, c), n.currentErrorState()
	for i, m := range errorStates {
		switch {
		case i == masterDownState && n.subscribedModeError(s, name, args) != "":
			return n.subscribedModeError(s, name, args)
		case i == now && m.refuses(o):
			return n.errReply
		case i == readOnlyState && (n.replica || now == masterDownState) && m.refuses(o):
			return errReadOnly
		}
	}
	return ""
}

// subscribedModeError returns the error for a command that is not allowed in subscribed mode, or "".
func (n *node) subscribedModeError(s *nodeSession, name string, args []string) string {
	if n.inSubscribedMode(s) && !subscribedModeCommands[name] {
		return "ERR Can't execute '" + fullName(args) + errSubscribedMode
	}
	return ""
}

func (n *node) traitsOf(s *nodeSession, name string, args []string, c commandSpec) requestTraits {
	f := n.flagsOf(name, args, c)
	o := requestTraits{name: name, own: f, some: f, every: f, keyed: len(keysOf(name, args)) > 0, script: strings.HasPrefix(name, "EVAL")}
	if name != "EXEC" {
		return o
	}
	for _, args := range s.tx.queue {
		name := strings.ToUpper(args[0])
		c, _ := find(name, args)
		f := n.flagsOf(name, args, c)
		o.some, o.every = o.some|f, o.every&f
		o.keyed = o.keyed || len(keysOf(name, args)) > 0
		o.script = o.script || strings.HasPrefix(name, "EVAL")
	}
	return o
}

// flagsOf returns a command's flags. A script with a shebang line has the flags that it declares. Any
// other script is admitted, and its calls are checked one by one.
func (n *node) flagsOf(name string, args []string, c commandSpec) flags {
	if !strings.HasPrefix(name, "EVAL") {
		return c.flags
	}
	s, _ := n.scriptOf(args[1], strings.HasPrefix(name, "EVALSHA"))
	if s == nil || !s.flags.has(declared) {
		return c.flags
	}
	f := c.flags
	if s.flags.has(noWrites) {
		f |= reads
	} else {
		f |= write
	}
	if !s.flags.has(noWrites) && !s.flags.has(allowOOM) {
		f |= denyoom
	}
	if !s.flags.has(allowStale) {
		f &^= stale
	}
	return f
}

// refusesCall returns the error, which a script can catch, for a command that the script calls, or "". A
// script that has already written is not stopped halfway.
func (n *node) refusesCall(name string, args []string, c commandSpec) string {
	if n.errReply == "" && !n.replica {
		return ""
	}
	writes, keyed := c.flags&write != 0 && !n.wrote, len(keysOf(name, args)) > 0
	word := ""
	if now := n.currentErrorState(); now >= 0 {
		word = errorStates[now].word
	}
	switch {
	case n.replica && writes:
		return errReadOnly
	case word == "OOM" && c.flags&denyoom != 0 && writes && !n.allowOOM,
		(word == "MISCONF" || word == "NOREPLICAS" || word == "READONLY") && writes,
		word == "" && keyed && n.errReply != "":
		return n.errReply
	case word == "MASTERDOWN" && c.flags&stale == 0:
		return "ERR Can not execute the command on a stale replica"
	case word == "CLUSTERDOWN" && keyed && strings.Contains(n.errReply, "slot"):
		return "ERR Script attempted to access a slot not served"
	case word == "CLUSTERDOWN" && keyed:
		return "ERR Script attempted to execute a command while the cluster is down"
	}
	return ""
}
