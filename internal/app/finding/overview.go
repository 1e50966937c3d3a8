package finding

import (
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// maxLineOfProgram is the length to which an overview shortens what a program has printed.
const maxLineOfProgram = 160

// Overview returns what a run has done, in one line for each topic. It has the texts of the trace, and so no secrets.
func Overview(f *facts.Facts) (lines []string) {
	for _, topic := range []struct {
		name  string
		items []string
		// none is shown if there are no items. If it is empty, the topic is then left out.
		none string
	}{
		{"request", responses(f), ""},
		{"locks", locks(f), noLocks(f)},
		{"wrote", writes(f), "nothing"},
		{"calls", calls(f), ""},
		{"refused", refusals(f), ""},
		{"printed", lastWords(f), ""},
		{"error", exceptions(f), ""},
		{"exit", failedExits(f), ""},
		{"invariant", brokenInvariant(f), ""},
	} {
		if text := list(topic.items, topic.none); text != "" {
			lines = append(lines, fmt.Sprintf("%-10s %s", topic.name+":", text))
		}
	}
	return lines
}

// list joins the first distinct items, and counts the others.
func list(items []string, none string) string {
	const maxShown = 3
	var shown []string
	isSeen := map[string]bool{}
	for _, item := range items {
		if !isSeen[item] && len(shown) < maxShown {
			shown = append(shown, item)
		}
		isSeen[item] = true
	}
	switch more := len(isSeen) - len(shown); {
	case len(shown) == 0:
		return none
	case more > 0:
		shown = append(shown, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(shown, "; ")
}

// firstOfEachSite returns the events that match, without the later ones that the same code causes.
func firstOfEachSite(f *facts.Facts, match func(event int) bool) (events []int) {
	isSeen := map[trace.Hash]bool{}
	for i := range f.Events {
		if site := f.Events[i].Site; !isSeen[site] && match(i) {
			isSeen[site] = true
			events = append(events, i)
		}
	}
	return events
}

func shorten(text string) string { return format.Shorten(text, format.RequestLength) }

func responses(f *facts.Facts) (items []string) {
	latest := map[int]int{} // the index of each worker's latest item
	for i := range f.Events {
		switch e := &f.Events[i]; e.Kind {
		case trace.Received:
			latest[e.Worker] = len(items)
			items = append(items, shorten(strings.TrimPrefix(e.Shown, "receives ")))
		case trace.Response:
			if item, ok := latest[e.Worker]; ok {
				items[item] += strings.TrimRight(fmt.Sprintf(" -> %d %s", e.Status, e.Body), " ")
				delete(latest, e.Worker)
			}
		}
	}
	return items
}

func locks(f *facts.Facts) (items []string) {
	isSeen := map[string]bool{}
	for _, h := range f.Holds {
		item := shorten(h.Key.Shown)
		if h.TTL > 0 {
			item += " for " + format.Approximately(h.TTL)
		}
		if !isSeen[h.Key.Pattern] {
			items = append(items, item)
		}
		isSeen[h.Key.Pattern] = true
	}
	return items
}

// noLocks describes a run without holds. A lock in a row may be recognized only later, when a rival is refused.
func noLocks(f *facts.Facts) string {
	if f.Any(func(e *trace.Event) bool { return e.Kind.IsSQL() && e.Write }) {
		return "none recognized so far"
	}
	return "none"
}

// writes begins with the data that the invariant reads, and goes on with the data that is written under a lock.
// Schema statements come last.
func writes(f *facts.Facts) (items []string) {
	events := firstOfEachSite(f, func(i int) bool {
		e := &f.Events[i]
		hasEffect := !e.NoEffect && !e.Got(trace.Unchanged|trace.Failed)
		return e.IsRequest() && !e.IsStartup() && !e.Kind.IsCall() && f.IsCertainWork(i) && hasEffect
	})
	rank := func(event int) int {
		isData := !f.Events[event].Does(trace.Define)
		return slices.Index([]bool{isData && f.Events[event].Checked, isData && f.IsLocked(event), isData, true}, true)
	}
	slices.SortStableFunc(events, func(a, b int) int { return rank(a) - rank(b) })
	for _, i := range events {
		items = append(items, shorten(f.Events[i].Shown))
	}
	return items
}

func calls(f *facts.Facts) (items []string) {
	for _, i := range firstOfEachSite(f, func(i int) bool { return f.Events[i].Kind.IsCall() }) {
		e := &f.Events[i]
		item := strings.TrimSuffix(shorten(e.Shown)+" -> "+shorten(e.ShownReply), " -> ")
		if e.DefaultAnswer {
			item += " (the default answer)"
		}
		items = append(items, item)
	}
	return items
}

func refusals(f *facts.Facts) (items []string) {
	for _, r := range f.Refusals {
		switch {
		case r.Protocol != "":
			items = append(items, r.Address+", because "+r.Protocol+" is not supported")
		case !r.Absent:
			items = append(items, r.Address)
		}
	}
	return items
}

// lastLines returns the last line of each worker that is neither an error nor clutter. A request command that prints
// the body of its response has none.
func lastLines(f *facts.Facts) (events []int) {
	isDone, isQueryLog := map[int]bool{}, f.QueryLog()
	for i := range slices.Backward(f.Events) {
		e := &f.Events[i]
		beginsStackTrace := format.BeginsTraceback(e.Shown)
		isClutter := e.Got(trace.Detail|trace.AccessLog|trace.Markup) || e.IsStartup() || beginsStackTrace
		if e.Kind != trace.Output || isClutter || isQueryLog[i] || isDone[e.Worker] {
			continue
		}
		isDone[e.Worker] = true
		isBody := f.Any(func(r *trace.Event) bool { return r.Body != "" && r.Body == format.Body(e.Shown) })
		if !e.IsError() && !isBody {
			events = slices.Insert(events, 0, i)
		}
	}
	return events
}

func lastWords(f *facts.Facts) (items []string) {
	for _, i := range lastLines(f) {
		items = append(items, format.Shorten(f.Events[i].Shown, maxLineOfProgram))
	}
	return items
}

// firstExceptions returns the first line of each kind that has the message of an exception.
func firstExceptions(f *facts.Facts) []int {
	return firstOfEachSite(f, func(i int) bool { return f.Events[i].IsError() })
}

func exceptions(f *facts.Facts) (items []string) {
	for _, i := range firstExceptions(f) {
		e := &f.Events[i]
		item := format.Shorten(e.Shown, maxLineOfProgram)
		if e.Thrown != "" {
			item += " (" + e.Thrown + ")"
		}
		items = append(items, item)
	}
	return items
}

func failedExits(f *facts.Facts) (items []string) {
	for i, exit := range f.Exits {
		if exit.Status != 0 {
			items = append(items, fmt.Sprintf("%s with status %d", f.Name(i+1), exit.Status))
		}
	}
	return items
}

func brokenInvariant(f *facts.Facts) []string {
	if !f.IsBroken() {
		return nil
	}
	return []string{"fails: " + format.Shorten(format.OneLine(f.Broken), maxLineOfProgram)}
}
