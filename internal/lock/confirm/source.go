package confirm

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
)

// source returns the place in the lock to look at first, or the reason why none is known. It returns nil if
// lines were not looked for.
func (s *schedule) source(o *origins) *checker.Source {
	if o == nil {
		return nil
	}
	if o.unknown != "" {
		return &checker.Source{Note: noLine + o.unknown}
	}
	if source := s.sourceBeforeCulprit(o); source != nil {
		return source
	}
	named := command(s.Found)
	call, isCall := s.callOf(s.culprit)
	switch {
	case isCommand(s.History.Events[s.culprit]):
		source := o.ofCommand("at", s.culprit)
		source.Note = cmp.Or(source.Note, s.earlierCall(o))
		return source
	case isCall && named >= 0 && s.interferes(named, call):
		return o.ofCommand("at", named)
	case isCall:
		return s.sourceOfCall(o, call)
	case named >= 0 && s.Kind == checker.Orphan:
		return o.ofCommand(keySetAt, named)
	case named >= 0:
		return o.ofCommand("at", named)
	}
	if source := s.sourceOfExpiry(o, s.culprit); source != nil {
		return source
	}
	if a := s.acquisitionOf(s.culprit); a != nil && a.Held() {
		return s.sourceOfHold(o, a, s.Acquisitions)
	}
	return &checker.Source{Note: noLine + "no call or command of the lock has a part in this."}
}

// sourceBeforeCulprit returns the source of a violation that shows at an event which is not at fault itself, such as
// the grant to a rival. It returns nil for any other violation.
func (s *schedule) sourceBeforeCulprit(o *origins) *checker.Source {
	if s.check == checks.Updates {
		return &checker.Source{Note: noLine + "the resource shows the damage, but not the call that allowed it."}
	}
	if s.holder() < 0 {
		return nil
	}
	holder := s.acquisitionOf(s.holder())
	switch {
	case s.Kind == checker.Stopped:
		return s.sourceOfHold(o, holder, s.Acquisitions)
	case s.Kind == checker.FalseNotice: // the release has left the renewer running
		release, _ := s.callOf(holder.ReleaseDoneIndex)
		return s.sourceOfCall(o, release)
	case s.Kind == checker.Overrun:
		return s.sourceOfOverrun(o, holder)
	case s.Kind == checker.Broken, s.Kind == checker.OverYes:
		return s.sourceOfLapse(o, holder)
	case s.Kind == checker.NoNotice, s.Kind == checker.LateNotice, s.check == checks.Continuity:
		return s.sourceOfMissedLoss(o, holder)
	}
	return nil
}

// sourceOfOverrun returns the line of the call that last set the end of a lease which its holder has outlived.
func (s *schedule) sourceOfOverrun(o *origins, holder *facts.Acquisition) *checker.Source {
	if h := &s.History.Header; h.Has(impl.AbilityLost) && !h.Has(impl.AbilityUntil) {
		return &checker.Source{Note: noLine + noNotice}
	}
	return s.sourceOfHold(o, holder, nil)
}

// sourceOfLapse returns the line that left a holder without its token before a rival's grant. It returns nil if the
// servers still had the token, so that the rival's acquire is at fault.
func (s *schedule) sourceOfLapse(o *origins, holder *facts.Acquisition) *checker.Source {
	rival := s.acquisitionOf(s.culprit)
	i := slices.IndexFunc(holder.Lapses, func(l facts.Lapse) bool {
		return l.Index <= s.culprit && rival != nil && l.To >= rival.Invoked
	})
	if i < 0 {
		return nil
	}
	switch lapse := holder.Lapses[i]; {
	case lapse.Cause == facts.LapseNever:
		return s.sourceOfCall(o, acquireOf(holder))
	case isCommand(s.History.Events[lapse.Index]):
		return o.ofCommand("at", lapse.Index)
	default:
		return s.sourceOfExpiry(o, lapse.Index)
	}
}

// sourceOfMissedLoss returns the line of the extend or the renewal that should have shown a holder its loss.
func (s *schedule) sourceOfMissedLoss(o *origins, holder *facts.Acquisition) *checker.Source {
	if call, isCall := s.callOf(s.culprit); isCall && call.name == history.Extend {
		return s.sourceOfCall(o, call)
	}
	loss := max(s.Roles.Event(checker.RoleLoss), holder.DoneIndex)
	for _, i := range s.commandsOf(holder.Client, loss+1, s.culprit+1) {
		if s.isRenewal(o, i) {
			return o.ofCommand(renewalAt, i)
		}
	}
	if s.check == checks.Continuity {
		return &checker.Source{Note: noLine + "the renewal has no command with a line."}
	}
	return &checker.Source{Note: noLine + noNotice}
}

// sourceOfExpiry returns the line that last set a key which has expired or was lost at an event, or nil.
func (s *schedule) sourceOfExpiry(o *origins, event int) *checker.Source {
	t := s.touch(event)
	if t == nil {
		return nil
	}
	earlier, _ := facts.Split(s.Keys.ByPlace[t.Place], t.Index)
	for _, set := range slices.Backward(earlier) {
		isExtend := o.during[set.Index] == history.Extend && set.Client == t.Maker && !facts.IsError(set.Reply)
		if isExtend && s.Kind == checker.ExpiredEarly {
			return o.ofCommand(history.Extend+" at", set.Index) // it has left the expiry as it was
		}
		if set.Wrote() {
			return o.ofCommand(keySetAt, set.Index)
		}
	}
	return nil
}

const (
	noLine    = "No source line: "
	noNotice  = "the bug is a notification that is missing, and no command shows where it belongs."
	keySetAt  = "key set at"
	renewalAt = "renewal at"
)

// earlierCall names the call that has made a correct command harmful, for the kinds that have one: the release
// that should have stopped a renewer, or the acquire whose key an old release could not tell from its own.
func (s *schedule) earlierCall(o *origins) string {
	var name, sentence string
	switch s.Kind {
	case checker.AfterRelease, checker.KeptAlive:
		name, sentence = history.Release, "The release that did not stop it is at %s."
	case checker.StaleRelease:
		name, sentence = history.Acquire, "The newer acquisition wrote its token at %s."
	default:
		return ""
	}
	client := s.History.Events[s.culprit].Server.Client
	for i, e := range slices.Backward(s.History.Events[:s.culprit]) {
		isAnswer := isLockCall(e.Op) && e.Op.Type != history.Invoke && e.Op.Client == client && e.Op.F == name
		if !isAnswer || name == history.Acquire && e.Op.Type != history.OK {
			continue
		}
		call, _ := s.callOf(i)
		if calls := s.sourceOfCall(o, call).Calls; len(calls) > 0 {
			return fmt.Sprintf(sentence, strings.Join(calls[:min(len(calls), 2)], ", called by "))
		}
		break
	}
	return ""
}

// lockCall is an acquire, extend or release, from its invocation to its answer or to the end of the run.
type lockCall struct {
	name, client string
	from, to     int
}

func isLockCall(op *history.Op) bool {
	return op != nil && op.Type != history.Note &&
		slices.Contains([]string{history.Acquire, history.Extend, history.Release}, op.F)
}

// callOf returns the call that an event begins or ends.
func (s *schedule) callOf(i int) (lockCall, bool) {
	events := s.History.Events
	op := events[i].Op
	if !isLockCall(op) {
		return lockCall{}, false
	}
	isOfCall := func(e history.Event) bool { return isLockCall(e.Op) && e.Op.Acq == op.Acq && e.Op.F == op.F }
	c := lockCall{name: op.F, client: op.Client, from: i, to: i}
	if op.Type != history.Invoke {
		c.from = max(0, i-1)
		for c.from > 0 && !isOfCall(events[c.from]) {
			c.from--
		}
		return c, true
	}
	c.to = len(events)
	if n := slices.IndexFunc(events[i+1:], isOfCall); n >= 0 {
		c.to = i + 1 + n
	}
	return c, true
}

// interferes reports whether a command of another client has changed an existing key before a call's answer.
func (s *schedule) interferes(command int, c lockCall) bool {
	t := s.touch(command)
	return t != nil && t.Client != c.client && command < c.to && t.Before != "" && t.Change()
}

// sourceOfCall returns the line of a call that went wrong: that of its decisive command, or else where such
// calls send theirs, or else the method.
func (s *schedule) sourceOfCall(o *origins, c lockCall) *checker.Source {
	label := c.name + " at"
	sent := s.commandsOf(c.client, c.from, c.to)
	if own := s.sentBy(o, c.name, sent); len(own) > 0 {
		return o.ofCommand(label, s.decisive(own))
	}
	note := fmt.Sprintf("No command of this %s reached a node.", c.name)
	noCommand := "the " + c.name + " has no command with a line."
	if store := s.History.Header.Topology; cluster.Topology(store).Store() {
		noCommand = "a request to " + store + " has no source line."
		note = "That is the line of the method: " + noCommand
	}
	if i := slices.IndexFunc(sent, func(i int) bool { return o.stacks[i] == nil }); i >= 0 {
		note = "Its commands have no line: " + o.whyNot(sent[i])
	}
	if others := s.sentBy(o, c.name, o.sentDuring(c.name)); len(others) > 0 {
		source := o.ofCommand(label, others[0])
		source.Note = note + fmt.Sprintf(" The line is where another %s sent one.", c.name)
		return source
	}
	if method := o.methods[c.name]; method != nil {
		return &checker.Source{Label: label, Calls: method.strings(), Note: note}
	}
	return &checker.Source{Note: noLine + noCommand}
}

// decisive returns the command that the violation names, or else the last that set a key, or else the
// last that changed one, or else the last.
func (s *schedule) decisive(commands []int) int {
	if named := command(s.Found); slices.Contains(commands, named) {
		return named
	}
	for _, matters := range []func(*facts.Touch) bool{(*facts.Touch).Wrote, (*facts.Touch).Change} {
		for _, i := range slices.Backward(commands) {
			if t := s.touch(i); t != nil && matters(t) {
				return i
			}
		}
	}
	return commands[len(commands)-1]
}

// sourceOfHold returns the line of a hold that went wrong between its calls: that of its last renewal, or else
// of one of the other holds, or else of its acquire.
func (s *schedule) sourceOfHold(o *origins, a *facts.Acquisition, others []*facts.Acquisition) *checker.Source {
	for _, b := range slices.Concat([]*facts.Acquisition{a}, others) {
		if !b.Held() {
			continue
		}
		end := b.ReleaseIndex
		if end < 0 {
			end = len(s.History.Events)
		}
		for _, i := range slices.Backward(s.commandsOf(b.Client, b.DoneIndex, end)) {
			if s.isRenewal(o, i) {
				return o.ofCommand(renewalAt, i)
			}
		}
	}
	source := s.sourceOfCall(o, acquireOf(a))
	if source.Note == "" {
		source.Label = keySetAt
	}
	return source
}

func acquireOf(a *facts.Acquisition) lockCall {
	return lockCall{name: history.Acquire, client: a.Client, from: a.InvokeIndex, to: a.DoneIndex}
}

// commandsOf returns the commands of a client between two events.
func (s *schedule) commandsOf(client string, from, to int) []int {
	var all []int
	for i := from; i < to; i++ {
		if e := s.History.Events[i]; isCommand(e) && e.Server.Client == client {
			all = append(all, i)
		}
	}
	return all
}

// ofCommand returns the stack of a command, or the reason why it has none.
func (o *origins) ofCommand(label string, i int) *checker.Source {
	if stack := o.stacks[i]; stack != nil {
		return &checker.Source{Label: label, Calls: stack.strings()}
	}
	return &checker.Source{Note: noLine + o.whyNot(i)}
}

// whyNot returns the reason why a command has no stack.
func (o *origins) whyNot(i int) string {
	if o.difference != "" && i >= o.agreed {
		return "the replay that finds it differs from the run. " + o.difference
	}
	return cmp.Or(o.silent,
		"the Redis client wrote on a goroutine of its own, and no single line of the lock waited for it.")
}
