package view

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/reports"
)

// Diagram is a schedule with a lane for each worker, and one for the servers.
type Diagram struct {
	// Events are in the order of time.
	Events []Event `json:"events"`
	Spans  []Span  `json:"spans,omitempty"`
	// Variation follows them. Its events are those of another run, so the spans do not reach them.
	Variation []Event `json:"variation,omitempty"`
	// Omitted counts the events that are left out.
	Omitted int `json:"omitted,omitempty"`
}

// Event is a row of a diagram. Its Who is the lane.
type Event struct {
	checker.Step
	Mark Mark `json:"mark,omitempty"`
}

// Servers is the lane of what no worker does.
const Servers = "servers"

// Mark sets an event apart.
type Mark string

// The marks.
const (
	Fault    Mark = "fault"
	LeaseEnd Mark = "lease-end"
	// Culprit is on the line at which the cause shows. An event has a field for that.
	Culprit Mark = "culprit"
	// Conflict is on the other step of a conflict, such as the read before the marked write.
	Conflict Mark = "conflict"
)

// Span is a time during which a worker is in some state.
type Span struct {
	Who   string `json:"who"`
	State State  `json:"state"`
	From  int64  `json:"from"`
	To    int64  `json:"to"`
}

// State is what a [Span] shows.
type State string

// The states.
const (
	Holding State = "holding"
	Lapsed  State = "lapsed" // the worker goes on after it has lost the lock
	Paused  State = "paused"
)

// legend explains the styles of a diagram.
var legend = []key{
	{string(Holding), "holds the lock"}, {string(Lapsed), "has lost it"}, {string(Paused), "paused"},
	{string(Fault), "injected fault"}, {string(Culprit), "where it goes wrong"},
	{string(Conflict), "the conflicting step"},
}

type (
	// Table is a diagram as the template draws it.
	Table struct {
		Lanes  []string
		Rows   []row
		Legend []key
	}
	row struct {
		Time  string
		Cells []cell
	}
	cell struct {
		Text, Line, Class string
		// Halves are the states of the lane before and after the row's event.
		Halves [2][]State
	}
	key struct{ Class, Text string }
)

// Table lays the diagram out. Its legend has only what occurs.
func (d *Diagram) Table() Table {
	t, used := Table{Lanes: d.lanes()}, map[string]bool{}
	for _, e := range slices.Concat(d.Events, d.Variation) {
		c := cell{Text: strings.ReplaceAll(e.What, " -> ", " → "), Line: e.Line, Class: string(e.Mark)}
		if e.Culprit {
			c.Class = string(Culprit)
		}
		used[c.Class] = true
		r := row{Time: fmt.Sprintf("%.3f s", float64(e.T)/1e9), Cells: make([]cell, len(t.Lanes))}
		r.Cells[slices.Index(t.Lanes, e.Who)] = c
		t.Rows = append(t.Rows, r)
	}
	for _, s := range d.Spans {
		lane := slices.Index(t.Lanes, s.Who)
		if lane < 0 {
			continue
		}
		for half, end := d.position(s.From, s), d.position(s.To, s); half < end; half++ {
			if states := &t.Rows[half/2].Cells[lane].Halves[half%2]; !slices.Contains(*states, s.State) {
				*states = append(*states, s.State)
			}
			used[string(s.State)] = true
		}
	}
	t.Legend = slices.DeleteFunc(slices.Clone(legend), func(k key) bool { return !used[k.Class] })
	return t
}

// lanes returns the workers in order, and then the servers.
func (d *Diagram) lanes() (lanes []string) {
	for _, e := range slices.Concat(d.Events, d.Variation) {
		lanes = append(lanes, e.Who)
	}
	slices.SortFunc(lanes, reports.Natural)
	lanes = slices.Compact(lanes)
	if i := slices.Index(lanes, Servers); i >= 0 {
		lanes = append(slices.Delete(lanes, i, i+1), Servers)
	}
	return lanes
}

// position returns how many half rows lie above one end of a span. That is between two rows, unless
// there are events at that instant: then a pause is at the worker's fault, and a hold at its last request.
func (d *Diagram) position(t int64, s Span) int {
	first := sort.Search(len(d.Events), func(i int) bool { return d.Events[i].T >= t })
	at := 2 * first
	for i := first; i < len(d.Events) && d.Events[i].T == t; i++ {
		if e := d.Events[i]; i == first || e.Who == s.Who && (e.Mark == Fault) == (s.State == Paused) {
			at = 2*i + 1
		}
	}
	return at
}
