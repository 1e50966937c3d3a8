package serial

import (
	"fmt"
	"maps"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// TooLarge is why a run without its [trace.State] cannot be judged.
var TooLarge = fmt.Sprintf("a run has left more than %d keys, rows and lines, which are too many to compare. "+
	"Give the program less data, or use --check in place of --serial", trace.MaxItems)

// difference is something in a run that no serial run has.
type difference struct {
	message string
	items   []item
	// once is a value of --once that forbids the difference, or "".
	once string
}

// Judge returns a run as it would be under a check that reads what the model compares, and that fails if no serial run
// explains the result. isRequired is true if the user has asked for that check, and only changes its advice.
func (m *Model) Judge(t *trace.Trace, isRequired bool) *trace.Trace {
	judged := *t
	judged.Unchecked = false
	switch {
	case t.Probed || t.Unknown != "" || t.Error != "":
		return &judged
	case !t.Observed:
		judged.Unknown = TooLarge
		return &judged
	}
	r := m.resultOf(t)
	judged.Events, judged.Unreported = slices.Clone(t.Events), nil
	m.markChecked(&judged, r)
	if d := m.compare(r); d != nil && !t.IsBroken() {
		judged.Broken = d.message + "\n" + d.advice(isRequired)
		judged.Message = trace.Message{Content: trace.HashOf(d.message), Shape: trace.HashOf(shapeOf(d.message))}
		markDuplicates(&judged, d.items)
	}
	return &judged
}

func (m *Model) compare(r result) *difference {
	peers := m.peersOf(r.Facts)
	if len(peers) == 0 || r.Workers == 0 {
		return nil
	}
	if d := m.surplus(r, peers); d != nil {
		return d
	}
	return m.lostUpdate(r, peers)
}

// peersOf returns the serial runs that may explain a run. A worker that is turned away equals one that never came,
// so those are the runs with at most as many workers. A spread run explains what follows from the passing of time:
// in a program with markers, only once a marker has expired.
func (m *Model) peersOf(f *facts.Facts) (peers []reference) {
	expired := expiredMarkers(f)
	usesMarkers := slices.ContainsFunc(m.runs, func(r reference) bool { return len(expiredMarkers(r.Facts)) > 0 })
	mayBeSpread := f.Workers > 1 && (len(expired) > 0 || !usesMarkers)
	for _, r := range m.runs {
		if m.loops || (!r.isSpread && len(r.order) <= f.Workers) || (r.isSpread && mayBeSpread) {
			peers = append(peers, r)
		}
		known := expiredMarkers(r.Facts)
		maps.DeleteFunc(expired, func(pattern string, _ bool) bool { return known[pattern] })
	}
	if m.loops && len(expired) > 0 { // no serial run shows what that expiry permits
		return nil
	}
	return peers
}

// expiredMarkers returns the patterns of the keys that have expired, and that nobody would have released.
func expiredMarkers(f *facts.Facts) map[string]bool {
	patterns := map[string]bool{}
	for _, a := range f.Accesses {
		if a.Verb.Has(trace.Expired) && !f.Profile.Locks[a.Key.Pattern].IsLease() {
			patterns[a.Key.Pattern] = true
		}
	}
	return patterns
}

// markChecked marks the events that concern what the model compares.
func (m *Model) markChecked(t *trace.Trace, r result) {
	objects := map[string]bool{}
	for shape, example := range m.work {
		switch {
		case !m.isCompared(shape):
		case example.isData():
			objects[example.object] = true
		default:
			for _, it := range r.items[shape] {
				t.Events[it.Event].Checked = true
			}
		}
	}
	if len(objects) == 0 {
		return
	}
	isCompared := func(name string) bool { return objects[shapeOf(name)] }
	for _, a := range t.Accesses {
		if a.ByWorker() && isCompared(a.Key.Name) {
			t.Events[a.Event].Checked = true
		}
	}
	for i := range t.Events {
		if e := &t.Events[i]; e.Kind != trace.Redis && slices.ContainsFunc(e.Objects, isCompared) {
			e.Checked = true
		}
	}
}

// markDuplicates marks a surplus of lines or calls as --once would. The repetition is the first by another worker.
func markDuplicates(t *trace.Trace, items []item) {
	if items[0].isData() {
		return
	}
	first := &t.Events[items[0].Event]
	t.Repeated, t.Match = items[len(items)-1].Event, items[0].Shown
	for _, it := range slices.Backward(items) {
		e := &t.Events[it.Event]
		e.Outcome |= trace.Duplicate
		if e.Worker != first.Worker {
			t.Repeated = it.Event
		}
	}
}
