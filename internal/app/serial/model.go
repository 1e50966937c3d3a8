package serial

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Run is a run in which no two workers were active together.
type Run struct {
	*trace.Trace
	// Order has the workers that came, counted from 1.
	Order []int
	// Length is how long the run gave its workers in all.
	Length time.Duration
	// IsSpread is true if the workers came so far apart that every key has expired in between.
	IsSpread bool
}

// Evidence is what a [Model] is made from.
type Evidence struct {
	// Profile must not change afterwards.
	Profile *facts.Profile
	// Runs begin with the run of the first worker alone.
	Runs []Run
	// Varied repeats that run with other random numbers. Unless the program loops, it also has another date.
	Varied *trace.Trace
	// IsPartial is true if the workers differ, and Runs lacks some of their orders.
	IsPartial bool
	// Ignored match the items that may differ.
	Ignored []*regexp.Regexp
}

// reference is a serial run with its result.
type reference struct {
	result
	order    []int
	isSpread bool
}

// position is a value in the items of one shape.
type position struct{ shape, name string }

// Model is what the serial runs of a program allow.
type Model struct {
	profile *facts.Profile
	ignored []*regexp.Regexp
	runs    []reference
	// loops is true if a longer run does more work. Then longest is the longest serial run, and window the shortest.
	loops           bool
	longest, window time.Duration
	isPartial       bool

	// varies has, for each value of a worker alone, whether it differs with the time and the random numbers.
	varies map[position]bool
	// namesWorker has the values that only name their worker.
	namesWorker map[position]bool
	// work has an example of each shape of the protected work, and objects has the data that this work changes.
	work    map[string]item
	objects map[string]bool
	// announces has the shapes of the lines that come before some of the work.
	announces map[string]bool
	// unread has the names of the protected objects whose contents no item shows.
	unread []string
}

// NewModel returns the model of some serial runs.
func NewModel(e Evidence) *Model {
	m := &Model{
		profile: e.Profile, ignored: e.Ignored, loops: e.Profile.Workload.Loops(), isPartial: e.IsPartial,
		window: e.Runs[0].Length, varies: map[position]bool{}, namesWorker: map[position]bool{},
		work: map[string]item{}, objects: map[string]bool{}, announces: map[string]bool{},
	}
	var singles []reference
	hasLock := false
	for _, run := range e.Runs {
		r := reference{m.resultOf(run.Trace), run.Order, run.IsSpread}
		m.runs, m.longest, hasLock = append(m.runs, r), max(m.longest, run.Length), hasLock || r.TakesLock()
		if len(run.Order) == 1 {
			singles = append(singles, r)
		}
	}
	m.learnValues(singles, m.resultOf(e.Varied))
	for _, r := range singles {
		m.learnObjects(r, hasLock)
		m.learnWork(r, hasLock)
	}
	// A spread run matters only if time changes the result.
	all := slices.Clone(m.runs)
	m.runs = slices.DeleteFunc(m.runs, func(spread reference) bool {
		return spread.isSpread && slices.ContainsFunc(all, func(r reference) bool {
			return !r.isSpread && slices.Equal(r.order, spread.order) && m.agree(r.result, spread.result)
		})
	})
	return m
}

func (m *Model) resultOf(t *trace.Trace) result {
	return resultOf(facts.Examine(t, m.profile), m.ignored)
}

func (m *Model) learnValues(singles []reference, varied result) {
	for shape, items := range singles[0].items {
		for _, name := range columnNames(items) {
			at, texts, others := position{shape, name}, column(items, name), column(varied.items[shape], name)
			m.varies[at] = !slices.Equal(texts, others)
			if m.loops { // one run may get through more periods than the other
				recurs := func(text string) bool { return slices.Contains(others, text) }
				m.varies[at] = !slices.ContainsFunc(texts, recurs)
			}
			isNoName := func(r reference) bool { return !endInNumber(column(r.items[shape], name), r.order[0]) }
			m.namesWorker[at] = len(singles) > 1 && !slices.ContainsFunc(singles, isNoName)
		}
	}
}

// endInNumber reports whether all texts are a number, after any letters.
func endInNumber(texts []string, number int) bool {
	isOther := func(text string) bool {
		return strings.TrimLeft(strings.ToLower(text), "abcdefghijklmnopqrstuvwxyz0") != strconv.Itoa(number)
	}
	return len(texts) > 0 && !slices.ContainsFunc(texts, isOther)
}

// isProtected reports whether an event is a part of the work that a lock protects: its worker has or has had a lock.
// In a program without any lock that is every event, apart from what several programs do before their first request.
func (r result) isProtected(event int, hasLock bool) bool {
	e := &r.Events[event]
	isBeforeRequest := len(r.Senders) > 0 && e.At < plan.Warmup
	return !isBeforeRequest && (!hasLock || r.latestHold(event) != nil)
}

// latestHold returns the last hold that the user's code in a worker has begun before one of its events, or nil.
func (r result) latestHold(event int) (latest *facts.Hold) {
	for _, h := range r.Holds {
		if h.Worker == r.Events[event].Worker && h.Acquire < event && !r.IsBrokersOwn(h.Acquire) {
			latest = h
		}
	}
	return latest
}

// reportsWork reports whether a line is printed under a lock, or after it and before a queue library takes over.
func (r result) reportsWork(line int) bool {
	h := r.latestHold(line)
	if h == nil || (h.Ending == facts.Released && r.IsDuring(h, line)) {
		return h != nil
	}
	for i := h.Acquire + 1; i < line; i++ {
		e := &r.Events[i]
		if e.Worker == h.Worker && e.Thread == r.Events[h.Acquire].Thread && r.IsBrokersOwn(i) && !r.TouchesLock(i) {
			return false
		}
	}
	return true
}

// learnObjects adds the data that a worker alone changes in its protected work.
func (m *Model) learnObjects(r reference, hasLock bool) {
	for _, w := range r.writes {
		switch {
		case !r.isProtected(w.event, hasLock), matchesAny(m.ignored, w.name):
		case !w.isUnread:
			m.objects[w.object] = true
		case !slices.Contains(m.unread, w.name):
			m.unread = append(m.unread, w.name)
		}
	}
}

// learnWork adds the items of that work. Without a lock, nothing shows which lines report it.
func (m *Model) learnWork(r reference, hasLock bool) {
	for shape, items := range r.items {
		for _, it := range items {
			isWork := it.Kind == trace.StatusItem || m.objects[it.object]
			switch it.Kind {
			case trace.CallItem:
				method, _, _ := strings.Cut(it.Shown, " ")
				isWork = r.isProtected(it.Event, hasLock) && method != "PUT" && method != "DELETE"
			case trace.LineItem:
				isWork = r.isProtected(it.Event, hasLock) && r.reportsWork(it.Event)
				m.announces[shape] = m.announces[shape] || (isWork && r.precedesWork(it.Event))
			}
			if _, isKnown := m.work[shape]; isWork && !isKnown {
				m.work[shape] = it
			}
		}
	}
}

// precedesWork reports whether a worker writes or calls after a line, before its hold ends.
func (r result) precedesWork(line int) bool {
	return slices.ContainsFunc(r.HeldAt(line), func(h *facts.Hold) bool {
		for i := line + 1; i < len(r.Events) && r.Events[i].At <= h.To; i++ {
			if r.IsDuring(h, i) && r.Events[i].IsRequest() && r.IsWork(i) {
				return true
			}
		}
		return false
	})
}

// isAccidental reports whether a value says nothing about which work was done.
func (m *Model) isAccidental(it item, v value) bool {
	at := position{it.shape, v.name}
	varies, isKnown := m.varies[at]
	if !m.loops {
		return varies || (!isKnown && opaqueValue.MatchString(v.text))
	}
	beginsLine := it.Kind == trace.LineItem && strings.HasPrefix(strings.TrimLeft(it.Text, "["), v.text)
	isLogTime := beginsLine && opaqueValue.MatchString(v.text)
	return varies || m.namesWorker[at] || preciseTime.MatchString(v.text) || isLogTime
}

// identity is equal for two items of one shape that stand for the same work.
func (m *Model) identity(it item) string {
	return fmt.Sprint(slices.DeleteFunc(slices.Clone(it.values), func(v value) bool { return m.isAccidental(it, v) }))
}

// Agree reports whether two runs have the same result, apart from the workers' names.
func (m *Model) Agree(a, b *trace.Trace) bool { return m.agree(m.resultOf(a), m.resultOf(b)) }

func (m *Model) agree(a, b result) bool { return slices.Equal(m.outline(a), m.outline(b)) }

func (m *Model) outline(r result) (texts []string) {
	for shape, items := range r.items {
		for _, it := range items {
			if _, isWork := m.work[shape]; !isWork && !m.objects[it.object] {
				continue
			}
			isName := func(v value) bool { return m.namesWorker[position{shape, v.name}] }
			it.values = slices.DeleteFunc(slices.Clone(it.values), isName)
			texts = append(texts, shape+m.identity(it))
		}
	}
	slices.Sort(texts)
	return texts
}

// shapes returns the shapes of the protected work, beginning with the best evidence.
func (m *Model) shapes() []string {
	kinds := []trace.ItemKind{
		trace.CallItem, trace.RowItem, trace.KeyItem, trace.FileItem, trace.StatusItem, trace.LineItem,
	}
	return slices.SortedFunc(maps.Keys(m.work), func(a, b string) int {
		return cmp.Or(slices.Index(kinds, m.work[a].Kind)-slices.Index(kinds, m.work[b].Kind), cmp.Compare(a, b))
	})
}

// isCompared reports whether the model can tell right from wrong in the items of a shape.
func (m *Model) isCompared(shape string) bool {
	example, isWork := m.work[shape]
	findsLostUpdates := example.isData() && m.comparesContents()
	return isWork && (findsLostUpdates || m.isLimited(shape, all) || m.isLimited(shape, m.mostRepeated))
}

// Compared describes all that the model judges.
func (m *Model) Compared() (names []string) {
	for _, shape := range m.shapes() {
		if name := describe(m.work[shape]); m.isCompared(shape) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// Unread returns the names of the keys, files and tables that the protected work changes, and that are not compared.
func (m *Model) Unread() []string { return m.unread }
