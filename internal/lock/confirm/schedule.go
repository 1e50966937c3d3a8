package confirm

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/history"
)

// maxSteps is the length of the longest schedule.
const maxSteps = 12

// priority decides which events a schedule keeps when they do not all fit.
type priority int

const (
	background priority = iota + 1 // renewals, polls and routine answers
	cause                          // faults, and changes of a key's owner
	essential                      // the events that have a role
)

// schedule selects the events that show one violation.
type schedule struct {
	*facts.Facts
	violation
	culprit  int
	end      int // the last event that can be selected
	selected map[int]priority
	involved []*facts.Acquisition
}

// newSchedule selects the events of a violation and of the harm that followed, which may be nil.
func newSchedule(f *facts.Facts, v violation, harm *checker.Found) *schedule {
	s := &schedule{Facts: f, violation: v, selected: map[int]priority{}}
	s.culprit = s.findCulprit()
	s.anchor(essential, s.culprit)
	s.anchorViolation(v.Found)
	if harm != nil {
		s.anchorViolation(*harm)
	}
	for _, i := range slices.Sorted(maps.Keys(s.selected)) {
		s.addPreviousOwner(i)
	}
	if a := s.acquisitionOf(s.culprit); a != nil && a.Unasked {
		s.addPreviousHold(a)
	}
	for _, a := range s.involved {
		s.addAcquisition(a)
	}
	s.addFaults()
	return s
}

// findCulprit returns the event at which the defect shows.
func (s *schedule) findCulprit() int {
	order := []checker.Role{checker.RoleAnswer, checker.RoleWrite, checker.RoleRival, checker.RoleLoss,
		checker.RoleCall, checker.RoleVictim, checker.RoleCommand, checker.RoleHolder}
	switch {
	case s.Kind == checker.Stopped: // the missing renewal is no event, but the expiry is
		if a := s.acquisitionOf(s.holder()); len(a.Lapses) > 0 {
			return a.Lapses[0].Index
		} else if a.BeliefEndIndex >= 0 {
			return a.BeliefEndIndex
		}
	case s.check == checks.Ownership, s.check == checks.TTL, s.check == checks.Load, s.Kind == checker.KeptAlive, s.Kind == checker.Late:
		order = slices.Insert(order, 0, checker.RoleCommand)
	}
	for _, role := range order {
		if i := s.Roles.Event(role); i >= 0 {
			return i
		}
	}
	return slices.Max(s.Ops)
}

func (s *schedule) anchorViolation(v checker.Found) {
	for _, role := range slices.Sorted(maps.Keys(v.Roles)) {
		if role != checker.RoleFault && role != checker.RoleCall {
			s.anchor(essential, v.Roles[role])
		}
	}
	for _, i := range v.Ops {
		if _, conflict := v.Roles[checker.RoleRival]; conflict && i > s.end {
			continue // how the two holds ended adds nothing
		}
		// A call's answer implies the call, unless it never returned or waits in a deadlock.
		if op := s.History.Events[i].Op; op == nil || op.Type != history.Invoke || v.Kind == checker.Deadlock || s.check == checks.Deadline {
			s.anchor(cause, i)
		}
		s.end = max(s.end, i)
	}
}

// anchor selects an event and involves the acquisition that it belongs to.
func (s *schedule) anchor(p priority, i int) {
	s.add(p, i)
	s.end = max(s.end, i)
	if a := s.acquisitionOf(i); a != nil && !slices.Contains(s.involved, a) {
		s.involved = append(s.involved, a)
	}
}

func (s *schedule) add(p priority, i int) { s.selected[i] = max(s.selected[i], p) }

// acquisitionOf returns the acquisition that an event belongs to, or nil. A command belongs
// to its client's latest acquire.
func (s *schedule) acquisitionOf(i int) *facts.Acquisition {
	switch e := s.History.Events[i]; {
	case e.Op != nil:
		return s.ByAcq[e.Op.Acq]
	case e.Resource != nil:
		return s.ByAcq[e.Resource.Acq]
	case isCommand(e):
		n := sort.Search(len(s.Acquisitions), func(n int) bool { return s.Acquisitions[n].InvokeIndex > i })
		for _, a := range slices.Backward(s.Acquisitions[:n]) {
			if a.Client == e.Server.Client {
				return a
			}
		}
	}
	return nil
}

// touch returns what a server event did to its key, or nil for a key that is only a counter.
func (s *schedule) touch(i int) *facts.Touch {
	if n := s.Keys.First(i); n < len(s.Keys.Touches) && s.Keys.Touches[n].Index == i {
		return &s.Keys.Touches[n]
	}
	return nil
}

// addPreviousOwner selects the command that created the key that a server event found. For a
// victim, that is the key that its first command found.
func (s *schedule) addPreviousOwner(i int) {
	t := s.touch(i)
	if op := s.History.Events[i].Op; op != nil && op.Type == history.Invoke {
		if sent := s.Keys.Of(op.Client, i, s.end); len(sent) > 0 {
			t = sent[0]
		}
	}
	if t == nil || t.Before == "" {
		return
	}
	earlier, _ := facts.Split(s.Keys.ByPlace[t.Place], t.Index)
	for _, made := range slices.Backward(earlier) {
		if made.Made() {
			s.anchor(cause, made.Index)
			return
		}
	}
}

// addPreviousHold selects the hold that left the state from which a client granted itself the
// lock without a command.
func (s *schedule) addPreviousHold(a *facts.Acquisition) {
	for _, b := range slices.Backward(s.Acquisitions) {
		if b.Held() && b.Client == a.Client && b.DoneIndex < a.InvokeIndex {
			s.anchor(cause, b.DoneIndex)
			return
		}
	}
}

// addAcquisition selects an acquisition's commands and answers, and what removed its token.
func (s *schedule) addAcquisition(a *facts.Acquisition) {
	last := s.end
	switch {
	case a.ReleaseDoneIndex >= 0:
		last = min(last, a.ReleaseDoneIndex)
	case !a.Held() && !a.Pending() && s.Roles.Event(checker.RoleVictim) != a.InvokeIndex:
		last = min(last, a.DoneIndex)
	}
	// Counters, and commands that change nothing, matter if the acquire did nothing else, or if
	// the violation is about them.
	passive := !slices.ContainsFunc(s.Keys.During(a), (*facts.Touch).Change)
	counters, reads := passive || s.check == checks.Fencing, passive || a == s.acquisitionOf(s.culprit)
	tokens := map[facts.Place]string{} // what the acquisition left on each key
	for i := a.InvokeIndex; i <= s.end; i++ {
		e, t := s.History.Events[i], s.touch(i)
		if e.Op != nil && e.Op.Acq == a.Acq && isAnswer(e.Op) {
			s.add(background, i)
		}
		own := i <= last && isCommand(e) && e.Server.Client == a.Client && s.IsOf(e.Server.Key, a.Lock) && !s.isRetried(i)
		switch {
		case own && t != nil && t.Before != t.Owner:
			s.add(cause, i)
			tokens[t.Place] = t.Owner
		case own && isCacheMiss(e.Server), own && t == nil && counters, own && t != nil && (reads || t.Change()):
			s.add(background, i)
		case t != nil && t.Before != "" && t.Before != t.Owner && tokens[t.Place] == t.Before:
			s.add(cause, i)
			delete(tokens, t.Place)
		}
	}
}

// isAnswer reports whether an event gives a caller information about its lock.
func isAnswer(op *history.Op) bool {
	return op.Type != history.Invoke &&
		slices.Contains([]string{history.Acquire, history.Release, history.Extend, history.Lost, history.Abandon, history.Renewal}, op.F)
}

func isCacheMiss(s *history.Server) bool { return strings.HasPrefix(s.Reply, "NOSCRIPT") }

// isRetried reports whether a command missed the script cache, and its client then ran a script on
// that node before the call returned.
func (s *schedule) isRetried(i int) bool {
	miss := s.History.Events[i].Server
	if !isCacheMiss(miss) {
		return false
	}
	for _, e := range s.History.Events[i+1:] {
		if e.Op != nil && e.Op.Client == miss.Client && isAnswer(e.Op) {
			return false
		}
		if c := e.Server; c != nil && c.Client == miss.Client && c.Node == miss.Node && strings.HasPrefix(c.Cmd, "EVAL") && !isCacheMiss(c) {
			return true
		}
	}
	return false
}

// addFaults selects the faults that were active during the selected events, except those
// that only affect other clients.
func (s *schedule) addFaults() {
	from := s.History.Events[slices.Min(slices.Collect(maps.Keys(s.selected)))].T
	clients := s.Clients()
	bystander := func(name string) bool {
		return slices.Contains(clients, name) && !slices.ContainsFunc(s.involved, func(a *facts.Acquisition) bool { return a.Client == name })
	}
	for _, x := range s.Faults {
		named := x.StartIndex == s.Roles.Event(checker.RoleFault)
		if x.StartIndex <= s.end && (named || x.Stop >= from) && !(len(x.On) == 1 && bystander(x.On[0])) {
			s.add(cause, x.StartIndex)
		}
	}
}

// group is the events that make one step: a command with its repetitions, and its copies on
// other nodes.
type group struct {
	events   []int
	shown    int // the event that the step describes
	priority priority
}

// groupKey is equal for the events of one group.
type groupKey struct {
	event       int // of an event that is a group by itself
	acquisition *facts.Acquisition
	clientAction
	before  string
	changed bool
}

func (s *schedule) keyOf(i int) groupKey {
	e := s.History.Events[i]
	key := groupKey{acquisition: s.acquisitionOf(i), clientAction: actionOf(e)}
	key.what = strings.TrimSuffix(key.what, "SHA")
	switch t := s.touch(i); {
	case e.Op != nil && e.Op.F == history.Extend && i != s.culprit:
	case e.Server == nil:
		key.event = i
	case t != nil:
		key.node, key.before, key.changed = "", t.Before, t.Change()
		if !facts.IsError(t.Reply) && !key.changed { // a poll may return the remaining TTL
			key.outcome = ""
		}
		if a := key.acquisition; a != nil && !a.Held() && !key.changed { // polls span several calls
			key.acquisition = nil
		}
	default:
		key.node = ""
	}
	return key
}

// steps returns at most limit steps, in time order. stacks has the source of each command.
func (s *schedule) steps(limit int, stacks map[int]callStack) []checker.Step {
	var groups []*group
	byKey := map[groupKey]*group{}
	for _, i := range slices.Sorted(maps.Keys(s.selected)) {
		key := s.keyOf(i)
		g := byKey[key]
		if g == nil {
			g = &group{shown: i}
			byKey[key], groups = g, append(groups, g)
		}
		if i == s.culprit {
			g.shown = i
		}
		g.events, g.priority = append(g.events, i), max(g.priority, s.selected[i])
	}
	distance := func(g *group) int { return max(g.shown-s.culprit, s.culprit-g.shown) }
	slices.SortStableFunc(groups, func(a, b *group) int {
		return cmp.Or(cmp.Compare(b.priority, a.priority), cmp.Compare(distance(a), distance(b)))
	})
	groups = groups[:min(len(groups), limit)]
	slices.SortFunc(groups, func(a, b *group) int { return cmp.Compare(a.shown, b.shown) })
	steps := make([]checker.Step, len(groups))
	for n, g := range groups {
		steps[n] = s.describe(g)
		steps[n].Line, steps[n].Culprit = stacks[g.shown].line(), g.shown == s.culprit
	}
	return steps
}
