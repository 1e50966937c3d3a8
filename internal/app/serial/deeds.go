package serial

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
)

// A line may be the work itself, or only a log. It stands for work only if its worker is indistinguishable from one
// that has done the work in a serial run:
//
//	serial    w1  prints "look at seat 7"  writes  responds 201
//	a log     w2  prints "look at seat 7"          responds 409
//	work      w2  prints "look at seat 7"  writes  responds 201

// deed is what a worker alone does around one of its lines.
type deed struct {
	// identity is that of the line.
	identity string
	statuses []int
	// near has the signs that belong to this line, and far the other changes of a worker that ends.
	near map[sign]side
	far  []sign
}

// changes returns the number of changes that belong to the line.
func (d deed) changes() (n int) {
	for s := range d.near {
		if s.kind == changed {
			n++
		}
	}
	return n
}

// printer is a worker with its lines of one shape.
type printer struct {
	result
	conduct
	lines    []int
	statuses []int
	// response is the event of the first response, or -1.
	response int
	// near caches [result.linesWith].
	near map[side]map[sign]map[int]bool
}

// printersOf returns the workers that print lines of a shape.
func (r result) printersOf(shape string) map[int]*printer {
	printers := map[int]*printer{}
	for _, it := range r.items[shape] {
		worker := r.Events[it.Event].Worker
		if printers[worker] == nil {
			p := &printer{result: r, conduct: r.conductOf(worker)}
			p.near = map[side]map[sign]map[int]bool{before: {}, after: {}}
			p.statuses, p.response = r.statusesOf(worker)
			delete(p.conduct, sign{kind: printed, name: shape})
			printers[worker] = p
		}
		printers[worker].lines = append(printers[worker].lines, it.Event)
	}
	return printers
}

// hasNear reports whether a line has a sign on one side.
func (p *printer) hasNear(line int, s sign, at side) bool {
	if p.near[at][s] == nil {
		p.near[at][s] = p.linesWith(p.lines, p.conduct[s], at)
	}
	return p.near[at][s][line]
}

// deedAt returns the deed of a line in a serial run. The first line shows on which side each sign belongs.
func (p *printer) deedAt(line int) deed {
	d := deed{statuses: p.statuses, near: map[sign]side{}}
	for s, events := range p.conduct {
		at := after
		if events[0] < p.lines[0] {
			at = before
		}
		switch {
		case p.hasNear(line, s, at):
			d.near[s] = at
		case s.kind == changed && p.Profile.Workload.Ends():
			d.far = append(d.far, s)
		}
	}
	return d
}

// deedsOf returns the deeds of the lines of a shape. If a worker alone prints a line both with and without work, as
// when it looks at some data twice, only the deed with the most changes is kept.
func (m *Model) deedsOf(shape string) (deeds []deed) {
	isKnown, most, mostOfAll := map[string]bool{}, map[string]int{}, 0
	for _, r := range m.singles() {
		printers := r.printersOf(shape)
		for _, p := range printers {
			maps.DeleteFunc(p.conduct, func(s sign, events []int) bool { return !m.showsWork(r.result, s, events[0]) })
		}
		for _, it := range r.items[shape] {
			d := printers[r.Events[it.Event].Worker].deedAt(it.Event)
			d.identity = m.identity(m.anonymous(it))
			if key := fmt.Sprint(d.identity, d.statuses, d.near); !isKnown[key] {
				isKnown[key], deeds = true, append(deeds, d)
				most[d.identity], mostOfAll = max(most[d.identity], d.changes()), max(mostOfAll, d.changes())
			}
		}
	}
	return slices.DeleteFunc(deeds, func(d deed) bool { return d.changes() < max(most[d.identity], min(mostOfAll, 1)) })
}

// likeness is how well a line with its worker matches a deed.
type likeness int

const (
	toldApart likeness = iota
	// doubtful means that the server has declined a write, and the worker has gone on as usual. Either that write is
	// the work and the line a log, or the line is the work and should have depended on the write.
	doubtful
	alike
)

// likenessTo compares a line and its worker with a deed.
func (p *printer) likenessTo(d deed, line int) likeness {
	if p.respondsOtherwise(d) {
		return toldApart
	}
	has := func(s, like sign) bool {
		if at, isNear := d.near[like]; isNear {
			return p.hasNear(line, s, at)
		}
		return len(p.conduct[s]) > 0
	}
	// What follows the response may be its body, in which the worker claims the work.
	followsResponse := p.response >= 0 && p.response < line
	found, wasDeclined, printsOtherwise := alike, false, false
	for _, s := range slices.AppendSeq(slices.Clone(d.far), maps.Keys(d.near)) {
		switch {
		case has(s, s):
		case s.kind == printed:
			printsOtherwise = true
		case !has(s.whenDeclined(), s):
			return toldApart
		case s.isMark, followsResponse:
			wasDeclined = true
		default:
			found, wasDeclined = doubtful, true
		}
	}
	if wasDeclined && printsOtherwise {
		return toldApart
	}
	return found
}

// respondsOtherwise reports whether a worker's response shows that it has not done a deed. A server error may follow
// the work, as when a late release fails, so it shows that only if no change does.
func (p *printer) respondsOtherwise(d deed) bool {
	mayFollowWork := func(status int) bool {
		return slices.Contains(d.statuses, status) || (status >= http.StatusInternalServerError && d.changes() > 0)
	}
	return len(p.statuses) > 0 && !slices.ContainsFunc(p.statuses, mayFollowWork)
}

// linesOfWork returns those of a run's lines of one shape that match a deed at least so well. A line is compared with
// the deeds of equal lines, or with all if no serial run has printed it.
func (m *Model) linesOfWork(r result, lines []item, least likeness) []item {
	shape := lines[0].shape
	deeds, printers, ofEqual := m.deedsOf(shape), r.printersOf(shape), map[string][]deed{}
	for _, d := range deeds {
		ofEqual[d.identity] = append(ofEqual[d.identity], d)
	}
	return slices.DeleteFunc(slices.Clone(lines), func(it item) bool {
		candidates, isKnown := ofEqual[m.identity(m.anonymous(it))]
		if !isKnown {
			candidates = deeds
		}
		p := printers[r.Events[it.Event].Worker]
		return !slices.ContainsFunc(candidates, func(d deed) bool { return p.likenessTo(d, it.Event) >= least })
	})
}

// surplusOfLines is [Model.surplusOf] for lines, of which it counts only those that stand for work.
func (m *Model) surplusOfLines(r result, peers []reference, shape string, lines []item) *difference {
	if m.surplusOf(r, peers, shape, lines) == nil { // this is true of most runs, and costs little
		return nil
	}
	if d := m.surplusOf(r, peers, shape, m.linesOfWork(r, lines, alike)); d != nil {
		return d
	}
	d := m.surplusOf(r, peers, shape, m.linesOfWork(r, lines, doubtful))
	if d != nil {
		d.isUndecided = true
		d.message += ". One of its workers has changed no data, so that is harmless if the line is only a log"
	}
	return d
}
