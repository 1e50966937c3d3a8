package serial

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// position is a value in the items of one group.
type position struct{ group, name string }

// columnsOf returns the sorted texts at each position of some items.
func columnsOf(items []item) map[position][]string {
	columns := map[position][]string{}
	for _, it := range items {
		for _, v := range it.values {
			at := position{it.group, v.name}
			columns[at] = append(columns[at], v.text)
		}
	}
	for _, texts := range columns {
		slices.Sort(texts)
	}
	return columns
}

// learnMasks compares the subjects first, because they decide which fields are compared with each other.
func (m *Model) learnMasks(x Repetition) {
	if x.Second == nil {
		return
	}
	for _, sample := range []func(result) samples{result.subjects, result.fields} {
		m.masks.learn(sample(m.resultOf(x.First)), sample(m.resultOf(x.Second)))
	}
}

func (r result) subjects() samples {
	texts := samples{}
	for _, it := range r.all {
		texts[scopeOf(it.Item)] = append(texts[scopeOf(it.Item)], it.Text)
	}
	return texts
}

func (r result) fields() samples {
	texts := samples{}
	for _, it := range r.all {
		for _, f := range it.fields {
			texts[it.group] = append(texts[it.group], f.String())
		}
	}
	return texts
}

// variationIn returns, for each position that both runs of a repetition have, whether its values differ.
func (m *Model) variationIn(x Repetition) map[position]bool {
	if x.Second == nil {
		return nil
	}
	varies, second := map[position]bool{}, columnsOf(m.resultOf(x.Second).all)
	for at, texts := range columnsOf(m.resultOf(x.First).all) {
		recurs := func(text string) bool {
			_, isFound := slices.BinarySearch(second[at], text)
			return isFound
		}
		switch len(second[at]) {
		case 0:
		case len(texts):
			varies[at] = !slices.Equal(texts, second[at])
		default: // one run has got through more periods than the other
			varies[at] = !slices.ContainsFunc(texts, recurs)
		}
	}
	return varies
}

// learnNames finds the values that are the number of their worker.
func (m *Model) learnNames() {
	singles := m.singles()
	hasSeveralWorkers := slices.ContainsFunc(singles, func(r reference) bool { return r.order[0] > 1 })
	for at := range singles[0].columns {
		isNoName := func(r reference) bool { return !endInNumber(r.columns[at], r.order[0]) }
		m.namesWorker[at] = hasSeveralWorkers && !slices.ContainsFunc(singles, isNoName)
	}
}

// anonymous returns an item without the values that name its worker.
func (m *Model) anonymous(it item) item {
	isName := func(v value) bool { return m.namesWorker[position{it.group, v.name}] }
	it.values = slices.DeleteFunc(slices.Clone(it.values), isName)
	return it
}

// endInNumber reports whether all texts are a number, after any letters.
func endInNumber(texts []string, number int) bool {
	isOther := func(text string) bool {
		return strings.TrimLeft(strings.ToLower(text), "abcdefghijklmnopqrstuvwxyz0-") != strconv.Itoa(number)
	}
	return len(texts) > 0 && !slices.ContainsFunc(texts, isOther)
}

// varies reports whether a value follows from the time or from random numbers.
func (m *Model) varies(at position, text string) bool {
	if varies, isKnown := m.variation[at]; isKnown {
		return varies
	}
	return m.isRandom[at] || opaqueValue.MatchString(text)
}

// isAccidental reports whether a value says nothing about which work was done. In work that recurs, a time may name
// the period for which it is done.
func (m *Model) isAccidental(it item, v value) bool {
	at := position{it.group, v.name}
	if !m.recurs(it) {
		return m.varies(at, v.text) || (!m.hasArrivals() && m.namesWorker[at])
	}
	beginsLine := it.Kind == trace.LineItem && strings.HasPrefix(strings.TrimLeft(it.Text, "["), v.text)
	isLogTime := beginsLine && opaqueValue.MatchString(v.text)
	return m.isRandom[at] || m.namesWorker[at] || preciseTime.MatchString(v.text) || isLogTime
}

// hasAccidentalSubject reports whether the same work would be done under another name, as in "PUT /transfers/RANDOM".
func (m *Model) hasAccidentalSubject(it item) bool {
	return slices.ContainsFunc(it.values, func(v value) bool { return v.isOfSubject() && m.isAccidental(it, v) })
}

// identity is equal for two items of one shape that stand for the same work.
func (m *Model) identity(it item) string {
	isAccidental := func(v value) bool { return m.isAccidental(it, v) }
	return fmt.Sprint(it.wording, slices.DeleteFunc(slices.Clone(it.values), isAccidental))
}

// isConstant reports whether all serial runs with workers have one value at a position.
func (m *Model) isConstant(at position) bool {
	var texts []string
	for _, r := range m.runs {
		if len(r.order) > 0 {
			texts = append(texts, r.columns[at]...)
		}
	}
	slices.Sort(texts)
	return len(slices.Compact(texts)) < 2
}
