// Package serial uses a program as its own specification. A [Model] has the results of serial runs, in which the
// workers come strictly one after the other. No other run may have an effect more often than those, or lose an update:
//
//	serial           w1  reads 0, writes 10, mails    w2  reads 10, writes 20
//	a surplus        w1  reads 0, writes 10, mails    w2  reads 10, writes 20, mails
//	a lost update    w1  reads 0, writes 10, mails    w2  reads 0, writes 10
//
// A run's result is a list of items: calls, rows, keys, files, statuses and lines. The shape of an item is its text
// without the values, which may differ between two pieces of the same kind of work. Only the work that a lock is meant
// to protect is compared, because counters, caches and logs rightly differ.
package serial

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

const (
	randomPattern = `(?i:[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})|<pid [\d.]+>|\b[0-9a-f]{16,}\b`
	timePattern   = `\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:[.,]\d+)?)?)?|\d\d:\d\d(?::\d\d(?:[.,]\d+)?)?`
	numberPattern = `\B-\d+(?:\.\d+)?|\d+\.\d+|[[:alpha:]]*\d[[:alnum:]]*`
	tokenPattern  = `[[:alnum:]]{20,}`
)

var (
	// anyValue matches the values in a text.
	anyValue = regexp.MustCompile(randomPattern + `|` + timePattern + `|` + numberPattern + `|` + tokenPattern)
	// opaqueValue matches a value that identifies nothing, unless two different runs agree on it.
	opaqueValue = regexp.MustCompile(
		`^(?:` + randomPattern + `|` + timePattern + `|1[78]\d{8}[\d.]*|` + tokenPattern + `)$`)
	// preciseTime matches a time that is too fine to name a period of a schedule.
	preciseTime = regexp.MustCompile(`:\d\d[.,]\d+$|^1[78]\d{8}[\d.]+$`)
)

// item is one piece of a run's result.
type item struct {
	trace.Item
	// shape is unique across kinds. object is the shape of the key, the file or the table, or "".
	shape, object string
	values        []value
}

// value is a variable part of an item. Its name is its column, or its position in the text.
type value struct{ name, text string }

// isData reports whether the item is stored. Any other item has an event.
func (it *item) isData() bool { return it.object != "" }

func shapeOf(text string) string { return anyValue.ReplaceAllLiteralString(text, "#") }

func newItem(raw trace.Item) item {
	it := item{Item: raw, shape: fmt.Sprint(raw.Kind, " ", shapeOf(raw.Text)), object: shapeOf(raw.Object)}
	if raw.Kind == trace.StatusItem {
		it.shape = fmt.Sprint(raw.Kind, " ", raw.Text)
		return it
	}
	for i, text := range anyValue.FindAllString(raw.Text, -1) {
		it.values = append(it.values, value{strconv.Itoa(i), text})
	}
	return it
}

// result is a run with its items and its writes.
type result struct {
	*facts.Facts
	// items has the items by their shape.
	items  map[string][]item
	writes []write
}

// resultOf leaves out the items that any of the patterns matches.
func resultOf(f *facts.Facts, ignored []*regexp.Regexp) result {
	r := result{Facts: f, items: map[string][]item{}, writes: writesOf(f)}
	all := rowsOf(f)
	for _, raw := range slices.Concat(f.Items, itemsOfEvents(f)) {
		all = append(all, newItem(raw))
	}
	for _, it := range all {
		if !matchesAny(ignored, it.Name, it.Shown) {
			r.items[it.shape] = append(r.items[it.shape], it)
		}
	}
	return r
}

func matchesAny(patterns []*regexp.Regexp, texts ...string) bool {
	return slices.ContainsFunc(patterns, func(p *regexp.Regexp) bool {
		return slices.ContainsFunc(texts, func(text string) bool { return text != "" && p.MatchString(text) })
	})
}

// itemsOfEvents returns the lines, the statuses, and the calls that a server of the user's has accepted.
func itemsOfEvents(f *facts.Facts) (items []trace.Item) {
	isRecorded := map[int]bool{}
	for _, it := range f.Items {
		isRecorded[it.Event] = isRecorded[it.Event] || it.Kind == trace.CallItem
	}
	for i := range f.Events {
		e := &f.Events[i]
		it := trace.Item{Text: e.Shown, Shown: e.Shown, Event: i}
		isAccepted := e.Write && e.Does(trace.Add) && !e.NoEffect && e.ShownReply != "" && e.ShownReply[0] == '2'
		switch {
		case e.IsStartup() || e.Worker > f.Workers: // a probe is no part of the run's work
			continue
		case e.Kind == trace.Output && !e.Got(trace.Exception|trace.ErrorMessage|trace.Detail|trace.AccessLog):
			it.Kind = trace.LineItem
		case e.Kind == trace.Response:
			it.Kind = trace.StatusItem
		case e.Kind.IsCall() && isAccepted && !isRecorded[i] && !f.Profile.Workload.IsPipeline():
			it.Kind = trace.CallItem
		default:
			continue
		}
		items = append(items, it)
	}
	return items
}

// column returns the texts of the values with a name, sorted.
func column(items []item, name string) (texts []string) {
	for _, it := range items {
		if i := slices.IndexFunc(it.values, func(v value) bool { return v.name == name }); i >= 0 {
			texts = append(texts, it.values[i].text)
		}
	}
	slices.Sort(texts)
	return texts
}

// columnNames returns the names of the values of some items, sorted.
func columnNames(items []item) (names []string) {
	for _, it := range items {
		for _, v := range it.values {
			names = append(names, v.name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
