package explore

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
)

// checkLeak is the pseudo-check for what a lock leaves running, which a history does not record.
const checkLeak = judge.LeakKind

// Group is the runs that have the same violation and the same cause.
type Group struct {
	// Check and Kind identify the most severe violation of each of its runs.
	Check string `json:"check"`
	Kind  string `json:"kind"`
	// Severity of that violation.
	Severity checks.Severity `json:"severity"`
	// Cause is the fault and where it was injected: "lost reply at SET in acquire".
	Cause string `json:"cause"`
	// Faults counts the faults of the shortest plan, and Plan describes it.
	Faults int    `json:"faults"`
	Plan   string `json:"plan"`
	// Summary is the sentence of the violation in the shortest plan's run.
	Summary string `json:"summary"`
	// Plans is the number of plans in the group.
	Plans int `json:"plans"`
	// Also counts the other violations in the group's runs, by name.
	Also map[string]int `json:"also,omitempty"`
	// Excused is set if no lock on this topology survives the cause.
	Excused bool `json:"excused"`
	// Remark is the reason for the exemption that applies, if any.
	Remark string `json:"remark,omitempty"`
	// Stack is the stack trace of a lock that panicked.
	Stack string `json:"stack,omitempty"`
	// File is the path of the shortest plan, saved as a scenario. Repeat is the command that runs it.
	File   string `json:"file,omitempty"`
	Repeat string `json:"repeat,omitempty"`
	// Shrunk is set if the plan was reduced: see [Exploration.Shrink].
	Shrunk *Shrinking `json:"shrunk,omitempty"`

	best plan
	// run is the result of best.
	run judge.Run
	// extents describes the run before it was shrunk; see [judge.Case.Extents].
	extents []judge.Extent
}

// Scenario returns the group's shortest plan and its TTL, which is zero for the search's own.
func (g Group) Scenario() (*scenarios.Scenario, time.Duration) { return g.best.scenario, g.best.ttl }

// Title returns the violation and its cause in a few words: "exclusion: overrun after client pause at worked".
func (g Group) Title() string {
	what := g.Check
	if g.Kind != g.Check {
		what += ": " + g.Kind
	}
	if g.Faults > 1 || g.Excused || !g.best.drawn && slices.ContainsFunc(g.best.faults, fault.namesMoment) {
		return what + " after " + g.Cause
	}
	return what + " with " + g.Cause // the cause describes how the lock was used
}

// Unheard reports whether the fault kept a client from learning the result of a request that was
// executed: the connection was cut, or the reply was late.
func (g Group) Unheard() bool {
	return len(g.best.faults) == 1 && slices.Contains([]string{cutAfter, slowReply}, g.best.faults[0].kind)
}

// assessment is a run with what it counts for.
type assessment struct {
	judge.Assessment
	run judge.Run
	// isBesideKnown is set if a directed plan shows a new bug beside a known one.
	isBesideKnown bool
}

// sorter puts runs into groups.
type sorter struct {
	// usual names the violations that occur without any fault.
	usual map[string]bool
	// streamed has the keys of the groups that have been passed to [Exploration.Found].
	streamed map[string]bool
	// bugs names the violations with the severity bug that any run has shown.
	bugs   map[string]bool
	groups map[string]*Group
	// causes has a run for each defect, in case no group's shortest run shows it.
	causes map[string]Group
	// places has the calls and sites at which the runs in groups have shown each defect, by its title.
	places map[string]judge.Set
}

func newSorter() *sorter {
	return &sorter{
		usual: map[string]bool{}, streamed: map[string]bool{}, bugs: map[string]bool{}, groups: map[string]*Group{},
		causes: map[string]Group{}, places: map[string]judge.Set{},
	}
}

// recordUsual records the violations of a run without faults.
func (s *sorter) recordUsual(got assessment) {
	for _, v := range got.Symptoms {
		s.usual[v.Name()] = true
	}
}

func (s *sorter) assess(p plan, r judge.Run) assessment {
	of := judge.SearchPlan{
		MayRefuse: p.refusable || p.mayNotGrant, Reconfigures: p.configuration != "",
		Drawn: p.drawn, Directed: p.directed, Usual: s.usual,
	}
	got := assessment{Assessment: of.Assess(r), run: r}
	if p.directed {
		hasKnown, hasNew := s.compareBugs(r)
		got.isBesideKnown = hasKnown && hasNew
	}
	return got
}

// causeOf returns the faults and their injection points. It omits the points for an excused run,
// since they do not matter to data loss, and for pairs, which would give many duplicate groups.
func causeOf(p plan, got assessment) string {
	if got.isBesideKnown {
		return strings.TrimSuffix(p.cause(), judge.DirectedSuffix) + judge.BesideKnownSuffix
	}
	if p.drawn || !got.Excused && !p.paired() {
		return p.cause()
	}
	var kinds []string
	for _, b := range p.faults {
		kinds = append(kinds, b.kind)
	}
	slices.Sort(kinds)
	return strings.Join(kinds, " and ")
}

// groupKey identifies a group: the same violation with the same cause or, for a panic or hang, at
// the same location in the code.
func groupKey(p plan, got assessment) string {
	v := got.Symptoms[0]
	key := v.Name() + "\x00"
	if v.Check == checks.Conduct {
		return key + judge.CrashSite(v.Stack)
	}
	return key + causeOf(p, got)
}

// stream calls notify with a run's group the first time that the group is seen.
func (s *sorter) stream(p plan, r judge.Run, notify func(Group)) {
	got := s.assess(p, r)
	if len(got.Symptoms) == 0 || s.repeats(p, got) {
		return
	}
	key := groupKey(p, got)
	if !s.streamed[key] {
		s.streamed[key] = true
		notify(s.group(p, got))
	}
}

func (s *sorter) group(p plan, got assessment) Group {
	v := got.Symptoms[0]
	g := Group{
		Check: v.Check, Kind: v.Kind, Cause: causeOf(p, got), Faults: len(p.faults), Plan: p.describe(),
		Severity: v.Severity, Summary: v.Violation.Summary, Stack: v.Stack, Plans: 1, Excused: got.Excused, best: p, run: got.run,
	}
	if e := judge.ExemptionOf(v.Violation); e != nil {
		g.Remark = e.Reason
	}
	return g
}

// repeats reports whether a drawn or directed plan shows a bug that is already known, and adds nothing to it. Among the
// random faults of a drawn plan, any other violation may be an effect of that bug.
func (s *sorter) repeats(p plan, got assessment) bool {
	if !p.drawn && !p.directed {
		return false
	}
	hasKnown, hasNew := s.compareBugs(got.run)
	addsSomething := p.directed && (hasNew || s.showsNewPlace(got.run))
	return hasKnown && !addsSomething
}

// compareBugs reports whether a run has a cause that is a known bug, and one that is a new bug.
func (s *sorter) compareBugs(r judge.Run) (hasKnown, hasNew bool) {
	for _, c := range judge.Causes(r) {
		if c.Severity() == checks.Bug {
			hasKnown, hasNew = hasKnown || s.bugs[c.Name()], hasNew || !s.bugs[c.Name()]
		}
	}
	return hasKnown, hasNew
}

// showsNewPlace reports whether a run shows only defects that others have shown, but one of them in another call or
// at another site. A run without faults never counts, because an older baseline would not accept its trigger.
func (s *sorter) showsNewPlace(r judge.Run) (isNew bool) {
	for _, e := range judge.Extents(r) {
		known, isShown := s.places[e.Title]
		if !isShown {
			return false
		}
		isNew = isNew || known.With(e.Places()...) != known
	}
	return isNew && len(r.Triggers) > 0
}

// add puts a run into its group.
func (s *sorter) add(p plan, got assessment) {
	if len(got.Symptoms) == 0 || s.repeats(p, got) {
		return
	}
	for _, v := range got.Symptoms {
		if v.Severity == checks.Bug {
			s.bugs[checks.Name(v.Check, v.Kind)] = true
		}
	}
	for _, e := range judge.Extents(got.run) {
		s.places[e.Title] = s.places[e.Title].With(e.Places()...)
	}
	key := groupKey(p, got)
	g, ok := s.groups[key]
	switch {
	case !ok:
		made := s.group(p, got)
		g = &made
		s.groups[key] = g
	case shorter(p, g.best):
		made := s.group(p, got)
		made.Plans, made.Also = g.Plans+1, g.Also
		*g = made
	default:
		g.Plans++
	}
	s.remember(p, got)
	for _, v := range got.Symptoms[1:] {
		word := v.Check
		if v.Kind != v.Check {
			word += " " + v.Kind
		}
		if g.Also == nil {
			g.Also = map[string]int{}
		}
		g.Also[word]++
	}
}

// defectKey identifies a cause over all runs.
func defectKey(c judge.Cause) string { return string(c.Severity()) + " " + c.Title() }

// remember keeps the shortest run of each defect that is not a design limit.
func (s *sorter) remember(p plan, got assessment) {
	for _, c := range judge.Causes(got.run) {
		i := slices.IndexFunc(got.Symptoms, func(v judge.Symptom) bool { return v.Check == c.Check && v.Kind == c.Kind })
		if old, ok := s.causes[defectKey(c)]; i >= 0 && c.Severity() != checks.Limit && (!ok || shorter(p, old.best)) {
			only := got
			only.Symptoms = got.Symptoms[i:]
			s.causes[defectKey(c)] = s.group(p, only)
		}
	}
}

// shorter reports whether a is simpler than b: it has fewer faults, or else shorter or earlier ones.
func shorter(a, b plan) bool {
	return cmp.Or(cmp.Compare(len(a.faults), len(b.faults)), cmp.Compare(a.size(), b.size()),
		cmp.Compare(a.lastPoint(), b.lastPoint())) < 0
}

// sorted returns the groups, the most severe first and the excused ones last.
func (s *sorter) sorted() []Group {
	out := []Group{}
	for _, key := range slices.Sorted(maps.Keys(s.groups)) {
		out = append(out, *s.groups[key])
	}
	hidden := maps.Clone(s.causes)
	for _, g := range out {
		for _, c := range judge.Causes(g.run) {
			delete(hidden, defectKey(c))
		}
	}
	for _, key := range slices.Sorted(maps.Keys(hidden)) {
		out = append(out, hidden[key])
	}
	weight := func(g Group) int {
		switch {
		case g.Excused:
			return 2000
		case g.Check == checkLeak:
			return 1000
		}
		return reports.Gravity(g.Check)
	}
	slices.SortStableFunc(out, func(a, b Group) int {
		return cmp.Or(a.Severity.Compare(b.Severity), cmp.Compare(weight(a), weight(b)), cmp.Compare(a.Kind, b.Kind),
			cmp.Compare(a.Faults, b.Faults), cmp.Compare(a.best.size(), b.best.size()), cmp.Compare(a.best.lastPoint(), b.best.lastPoint()))
	})
	return out
}
