package confirm

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/core/text"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/reports/owners"
)

// describe returns the schedule step for a group of events.
func (s *schedule) describe(g *group) checker.Step {
	e := s.History.Events[g.shown]
	step := checker.Step{T: e.T, Who: facts.ClientOf(&e)}
	switch {
	case e.Op != nil:
		step.What = s.describeOp(g.shown) + text.Times(len(g.events))
	case e.Resource != nil:
		step.What = describeAccess(e.Resource)
	case e.Entry != nil:
		step.Who, step.What = cmp.Or(e.Entry.Client, "store"), s.describeEntry(g.shown)
	case e.Nemesis != nil:
		step.Who, step.What = s.describeFault(g.shown)
	case e.Server != nil:
		var nodes []string
		count := map[string]int{}
		for _, i := range g.events {
			node := s.History.Events[i].Server.Node
			count[node]++
			if count[node] == 1 {
				nodes = append(nodes, node)
			}
		}
		slices.Sort(nodes)
		where := ""
		if s.History.Header.Nodes > 1 && step.Who != "" || len(nodes) > 1 {
			where = " on " + nodes[0]
			if len(nodes) > 1 {
				where = fmt.Sprintf(" on %d nodes", len(nodes))
			}
		}
		step.Who = cmp.Or(step.Who, e.Server.Node)
		step.What = s.describeServer(g.shown, where) + text.Times(count[e.Server.Node])
	}
	return step
}

// duration formats nanoseconds with three significant digits.
func duration(ns int64) string {
	unit := time.Duration(1)
	for max(ns, -ns)/int64(unit) >= 1000 {
		unit *= 10
	}
	return time.Duration(ns).Round(unit).String()
}

// shorten keeps the end of a text, which is where keys differ.
func shorten(text string, limit int) string {
	if r := []rune(text); len(r) > limit {
		return "..." + string(r[len(r)-limit+3:])
	}
	return text
}

// describeServer describes a command or an event of the server's own. where names its nodes.
func (s *schedule) describeServer(i int, where string) string {
	e := s.History.Events[i].Server
	t := cmp.Or(s.touch(i), &facts.Touch{Server: e})
	key, owner := shorten(e.Key, 24), cmp.Or(t.Maker, facts.OwnerOf(t.Before))
	whose := "the key"
	switch {
	case owner == "" || strings.Contains(t.Before, ","):
	case owner == e.Client:
		whose = "its own key"
	default:
		whose = owner + "'s key"
	}
	if event, ok := serverEvents[e.Cmd]; ok {
		return fmt.Sprintf("%s %s %s%s", whose, key, event, where)
	}
	reply := e.Reply
	if facts.IsError(reply) {
		reply, _, _ = strings.Cut(reply, " ")
	}
	text := fmt.Sprintf("%s %s%s", e.Cmd, key, where)
	if reply != "" && reply != "bulk" { // the trace does not keep strings
		text += " -> " + shorten(reply, 12)
	}
	return text + ", " + s.effect(t, whose)
}

// describeEntry describes the end of a key in etcd or of a row in PostgreSQL.
func (s *schedule) describeEntry(i int) string {
	e, whose := s.History.Events[i].Entry, "the key"
	for _, a := range s.involved {
		if a.Claim != nil && a.Claim.EndIndex == i {
			whose = a.Client + "'s key"
		}
	}
	if e.Change == history.EntryExpired {
		return fmt.Sprintf("%s %s ends with its session", whose, shorten(e.Key, 24))
	}
	return fmt.Sprintf("deletes %s %s", whose, shorten(e.Key, 24))
}

var serverEvents = map[string]string{
	history.Expired:  "expires",
	history.Lostkeys: "is lost",
	history.Promoted: "is on the new primary",
	history.Moved:    "moves here with its slot",
	history.Left:     "is still there at the end of the run",
}

// effect describes what a command did to its key.
func (s *schedule) effect(t *facts.Touch, whose string) string {
	ttl := "no TTL"
	if t.PTTL >= 0 {
		ttl = "TTL " + duration(int64(facts.Millis(t.PTTL)))
	}
	switch {
	case t.PTTL == -2 && t.Before != "":
		return "deletes " + whose
	case t.PTTL == -2:
		return "the key is absent"
	case t.Owner == "" && t.Value != "":
		return fmt.Sprintf("value %s, %s", shorten(t.Value, 12), ttl)
	case t.Owner == "":
		return ttl
	case s.Kind == checker.SharedToken && t.Index == s.culprit:
		return "same token as " + cmp.Or(s.otherUser(t), "another client")
	case strings.Contains(t.Before+t.Owner, ","):
		return "owners " + shorten(t.Owner, 24)
	case t.Before == "" && (owners.Shared(s.Facts)[t.Owner] || owners.IsDoubtful(s.Facts, t)):
		return "creates the key, " + ttl
	case t.Before == "":
		return fmt.Sprintf("owner %s, %s", t.Owner, ttl)
	case t.Made():
		return fmt.Sprintf("overwrites %s, %s", whose, ttl)
	case t.Change():
		return fmt.Sprintf("renews %s, %s", whose, ttl)
	}
	return "finds " + whose
}

// otherUser returns another client that has written the token that a command left.
func (s *schedule) otherUser(t *facts.Touch) string {
	if t.Before != "" && t.Maker != t.Client {
		return t.Maker
	}
	if first := facts.OwnerOf(t.Owner); first != t.Client {
		return first
	}
	return ""
}

func (s *schedule) describeFault(i int) (who, what string) {
	x := s.Faults[slices.IndexFunc(s.Faults, func(x facts.Fault) bool { return x.StartIndex == i })]
	who, what = "fault", cmp.Or(x.What, x.Fault+" "+strings.Join(x.On, ", "))
	if first, rest, _ := strings.Cut(what, " "); len(x.On) == 1 && first == x.On[0] {
		who, what = first, rest
	}
	if x.StopIndex >= 0 && x.Stop > x.Start && slices.Contains([]string{"pause", "stall", "cut", "partition", "delay"}, x.Fault) {
		what += " for " + duration(x.Stop-x.Start)
	}
	return who, what
}

func describeAccess(r *history.Resource) string {
	fence := ""
	if r.Fence != nil {
		fence = fmt.Sprintf(" with fencing token %d", *r.Fence)
	}
	switch {
	case r.F != history.Write:
		return fmt.Sprintf("reads version %d of the data%s", r.Version, fence)
	case !r.Applied:
		return fmt.Sprintf("writes%s, which the resource rejects", fence)
	case r.Seen != r.Before:
		return fmt.Sprintf("overwrites version %d%s, having read version %d", r.Before, fence, r.Seen)
	}
	return fmt.Sprintf("writes version %d of the data%s", r.Version, fence)
}

var notes = map[string]string{
	history.Lost:    "is notified that it lost the lock",
	history.Abandon: "sees that its lease is over and stops working",
	history.Renewal: "is notified that a renewal failed",
	history.Worked:  "finishes its work, still assuming that it holds the lock",
	history.Check:   "checks its lease",
	history.Crash:   "crashes",
}

func (s *schedule) describeOp(i int) string {
	e := s.History.Events[i]
	op, call := e.Op, e.Op.F
	if len(s.Locks) > 1 && op.Lock != "" {
		call += " of " + shorten(op.Lock, 24)
	}
	var text string
	switch {
	case op.F == history.Crash && op.Error == history.Exited:
		text = "closes its lock and exits"
	case op.Type == history.Note:
		text = cmp.Or(notes[op.F], op.F)
	case op.Type == history.Invoke:
		text = "calls " + call + s.outcomeOfCall(i)
	case op.Type == history.OK && op.F == history.Acquire:
		text = s.describeGrant(s.ByAcq[op.Acq])
	case op.Type == history.OK:
		text = call + " returns success"
	case op.Type == history.Fail:
		text = call + cmp.Or(failures[impl.Code(op.Code)], " fails ("+op.Code+")")
	default:
		text = call + " returns an error" + errorDetail(op)
	}
	if i == s.culprit && op.Until != nil && s.check == checks.Validity {
		text += ", reported valid until " + s.At(s.UntilAt(i))
	}
	switch since := func(role checker.Role) string { return duration(e.T - s.History.Events[s.Roles[role]].T) }; {
	case i != s.culprit:
	case s.Kind == checker.LateNotice:
		text += ", " + since(checker.RoleLoss) + " late"
	case s.Kind == checker.GaveUpEarly, s.Kind == checker.LateReturn:
		text += " after " + since(checker.RoleCall)
	}
	if s.hasThreads(op.Client) {
		text = fmt.Sprintf("thread %d: %s", op.Thread+1, text)
	}
	return text
}

// errorDetail returns, in parentheses, the start of an adapter's exception, or else the error's code.
func errorDetail(op *history.Op) string {
	if _, exception, ok := strings.Cut(op.Error, ": unknown "); ok && op.Code == string(impl.CodeUnknown) {
		return fmt.Sprintf(" (%.60s)", exception)
	}
	if op.Code == string(impl.CodeUnclassified) {
		return ""
	}
	return " (" + op.Code + ")"
}

func (s *schedule) hasThreads(client string) bool {
	return slices.ContainsFunc(s.involved, func(a *facts.Acquisition) bool { return a.Client == client && a.Thread > 0 })
}

// outcomeOfCall continues the description of an invocation.
func (s *schedule) outcomeOfCall(i int) string {
	e := s.History.Events[i]
	switch {
	case s.Kind == checker.NeverReturned && i == s.culprit:
		return ", which never returns"
	case e.Op.Deadline != nil && i == s.Roles.Event(checker.RoleCall):
		return " with a timeout of " + duration(s.DeadlineAt(i)-e.T)
	case e.Op.F != history.Acquire || s.Kind == checker.RefusedFree:
		return ""
	case s.Kind == checker.Deadlock || s.Kind == checker.Overtaken:
		return " and waits"
	}
	until := s.End
	for _, a := range s.Acquisitions {
		if a.Held() && a.Client == e.Op.Client && a.Lock == e.Op.Lock && a.InvokeIndex >= i {
			until = min(until, a.Done)
		}
	}
	return " and does not get the lock for " + duration(until-e.T)
}

func (s *schedule) describeGrant(a *facts.Acquisition) string {
	text := "acquires " + shorten(s.TheLock(a.Lock), 24)
	if a.Mode != "" {
		text += " to " + a.Mode
	}
	if a.Fence != nil && strings.HasPrefix(s.Kind, "fence") {
		text += fmt.Sprintf(" with fencing token %d", *a.Fence)
	}
	if a.Unasked {
		text += " without a command"
	}
	var holders []string
	for _, b := range s.involved {
		believes := slices.ContainsFunc(b.Belief, func(in facts.Interval) bool { return in.From <= a.Done && a.Done < in.To })
		switch {
		case !believes || b.DoneIndex >= a.DoneIndex || b.Lock != a.Lock:
		case b.Client == a.Client && b.Thread == a.Thread:
			return text + " again (re-entry)"
		case b.Client == a.Client:
			holders = append(holders, fmt.Sprintf("thread %d", b.Thread+1))
		case s.Permits() > 0 || !s.Together(a, b):
			holders = append(holders, b.Client)
		}
	}
	switch {
	case s.Permits() > 0 && len(holders) >= s.Permits():
		return fmt.Sprintf("acquires a permit while %d others hold the %d permits", len(holders), s.Permits())
	case s.Permits() > 0:
		return "acquires a permit"
	case len(holders) > 0:
		return fmt.Sprintf("%s while %s still holds it", text, holders[0])
	}
	return text
}

// failures describes the error codes whose names would mislead in a schedule.
var failures = map[impl.Code]string{
	impl.CodeNotObtained: " is refused", impl.CodeNotHeld: " reports that the lock was not held", impl.CodeUnclassified: " returns an error",
}
