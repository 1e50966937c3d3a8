package confirm

import (
	"maps"
	"slices"

	"github.com/holdfast-io/holdfast/core/history"
)

// This file decides which call has sent a command. Its time does not: a renewer, another thread and the delayed
// request of an earlier call all reach the server while a call is under way.

// sentBy returns the commands, among those that arrived during a kind of call, whose stacks belong to such a call.
// The best evidence that any of them has selects them.
func (s *schedule) sentBy(o *origins, call string, commands []int) []int {
	roots, renewers := s.rootsOf(o, call), s.renewers(o)
	hasMethod := func(i int) bool { return o.isIn(call, i) }
	// A call may send from a goroutine of its own, and an adapter has no known methods.
	hasRoot := func(i int) bool { return roots[o.stacks[i].root()] && !o.isInOther(call, i) }
	isNoRenewal := func(i int) bool { return hasRoot(i) && !renewers[o.stacks[i][0]] }
	for _, isOwn := range []func(int) bool{hasMethod, isNoRenewal, hasRoot} {
		own := slices.DeleteFunc(slices.Clone(commands), func(i int) bool { return o.stacks[i] == nil || !isOwn(i) })
		if len(own) > 0 {
			return own
		}
	}
	return nil
}

// rootsOf returns the outermost functions of the commands with which the calls of a kind begin.
func (s *schedule) rootsOf(o *origins, call string) map[string]bool {
	roots, invoked := map[string]bool{}, map[string]int64{}
	for i, e := range s.History.Events {
		switch {
		case isLockCall(e.Op) && e.Op.Type == history.Invoke && e.Op.F == call:
			invoked[e.Op.Client] = e.T
		case isCommand(e) && o.stacks[i] != nil && o.during[i] != "":
			// A later command may be the renewer's, if the call has sent none.
			at, isFirst := invoked[e.Server.Client]
			if isFirst && (e.T-at < int64(s.History.Header.TTL)/10 || !s.prolongs(i)) {
				roots[o.stacks[i].root()] = true
			}
			delete(invoked, e.Server.Client)
		}
	}
	return roots
}

// renewers returns the lines that have prolonged a key outside of any call.
func (s *schedule) renewers(o *origins) map[frame]bool {
	lines := map[frame]bool{}
	for i, stack := range o.stacks {
		if len(stack) > 0 && o.during[i] == "" && s.prolongs(i) {
			lines[stack[0]] = true
		}
	}
	return lines
}

// prolongs reports whether a command has only moved the expiry of a key.
func (s *schedule) prolongs(command int) bool {
	t := s.touch(command)
	return t != nil && t.Wrote() && !t.Made()
}

// isRenewal reports whether a command has a stack, and was sent by an extend or in the background.
func (s *schedule) isRenewal(o *origins, command int) bool {
	t := s.touch(command)
	isRemoval := t != nil && t.OnlyRemoved() // a release may go on in the background
	isBetweenCalls := o.during[command] == "" || o.during[command] == history.Extend
	return o.stacks[command] != nil && isBetweenCalls && !isRemoval && !o.isInOther(history.Extend, command)
}

// isIn reports whether the stack of a command has the lock's method for a kind of call.
func (o *origins) isIn(call string, command int) bool {
	method := o.methods[call]
	return len(method) > 0 && slices.ContainsFunc(o.stacks[command], func(f frame) bool {
		return f.File == method[0].File && f.Func == method[0].Func
	})
}

// isInOther reports whether the stack of a command has the method of another kind of call.
func (o *origins) isInOther(call string, command int) bool {
	for other := range o.methods {
		if other != call && o.isIn(other, command) {
			return true
		}
	}
	return false
}

// sentDuring returns the commands that arrived during a kind of call, in order.
func (o *origins) sentDuring(call string) []int {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(o.during)), func(i int) bool { return o.during[i] != call })
}

// root returns the outermost function.
func (t callStack) root() string {
	if len(t) == 0 {
		return ""
	}
	return t[len(t)-1].Func
}
