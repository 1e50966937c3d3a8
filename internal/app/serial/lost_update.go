package serial

import (
	"fmt"
	"maps"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/text"
)

// comparesContents reports whether the serial runs show every state that a given set of writes may leave.
func (m *Model) comparesContents() bool { return !m.loops && !m.isPartial }

// lostUpdate finds an object whose contents differ from those in every peer which has made the same writes to it.
// Without counting the writes, a lost update would equal the serial run of fewer workers.
func (m *Model) lostUpdate(r result, peers []reference) *difference {
	if !m.comparesContents() || m.mayBePartial(r) {
		return nil
	}
	for _, object := range slices.Sorted(maps.Keys(m.objects)) {
		like, isSurplus := withSameWrites(r, peers, object)
		contents := m.contents(r, object, isSurplus)
		explains := func(peer reference) bool {
			return peer.loses(object) || slices.Equal(m.contents(peer.result, object, isSurplus), contents)
		}
		if len(like) == 0 || r.loses(object) || slices.ContainsFunc(like, explains) {
			continue
		}
		got, want := r.itemsOf(object), like[0].itemsOf(object)
		writes := text.Count(len(sitesOf(r.writes, object)), "write")
		return &difference{message: describeContents(writes, got, want), items: slices.Concat(got, want)}
	}
	return nil
}

// ComparesContentsOf reports whether the model would notice a wrong value that a run has left.
func (m *Model) ComparesContentsOf(t *trace.Trace) bool {
	return m.comparesContents() && !m.mayBePartial(m.resultOf(t))
}

// mayBePartial reports whether a worker may have done only a part of its work. An error of the lock, as at a late
// release, does not show that if the worker has made all of its changes or none.
func (m *Model) mayBePartial(r result) bool {
	for worker := 1; worker <= r.Workers; worker++ {
		hasFailed := r.Exit(worker).Status != 0
		for i := range r.Events {
			isError := r.Events[i].Worker == worker && r.Events[i].Got(trace.Failed)
			if isError && !r.TouchesLock(i) {
				return true
			}
			hasFailed = hasFailed || isError
		}
		if r.WasInterrupted(worker) || (hasFailed && !m.isWhole(r.changesOf(worker))) {
			return true
		}
	}
	return false
}

// changesOf returns the sites of a worker's writes and commits, apart from the requests for locks.
func (r result) changesOf(worker int) (sites []trace.Hash) {
	for i := range r.Events {
		e := &r.Events[i]
		if e.Worker == worker && (e.Write || e.Does(trace.Commit)) && !r.TouchesLock(i) {
			sites = append(sites, e.Site)
		}
	}
	return sites
}

// isWhole reports whether a worker's changes are none, or equal the changes of a worker alone.
func (m *Model) isWhole(changes []trace.Hash) bool {
	return len(changes) == 0 || slices.Equal(changes, m.runs[0].changesOf(1))
}

// loses reports whether a run's items lack something that it has written to an object.
func (r result) loses(object string) bool {
	hasExpired := func(a trace.Access) bool { return a.Verb.Has(trace.Expired) && shapeOf(a.Key.Name) == object }
	isUnread := func(w write) bool { return w.isUnread && w.object == object }
	return slices.ContainsFunc(r.Accesses, hasExpired) || slices.ContainsFunc(r.writes, isUnread)
}

// withSameWrites returns the peers that have made the same writes to an object as a run. If the run has made more of
// those writes than any peer, it returns the peers that have made the most, and true.
func withSameWrites(r result, peers []reference, object string) (like []reference, isSurplus bool) {
	made := sitesOf(r.writes, object)
	var most []trace.Hash
	for _, peer := range peers {
		if sites := sitesOf(peer.writes, object); len(sites) > len(most) {
			most = sites
		}
	}
	distinct := func(sites []trace.Hash) []trace.Hash { return slices.Compact(slices.Clone(sites)) }
	if isSurplus = len(made) > len(most) && slices.Equal(distinct(made), distinct(most)); isSurplus {
		made = most
	}
	for _, peer := range peers {
		if len(made) > 0 && slices.Equal(sitesOf(peer.writes, object), made) {
			like = append(like, peer)
		}
	}
	return like, isSurplus
}

func (r result) itemsOf(object string) (items []item) {
	for _, shape := range slices.Sorted(maps.Keys(r.items)) {
		if r.items[shape][0].object == object {
			items = append(items, r.items[shape]...)
		}
	}
	return items
}

// contents describes an object by the number of its items and by their columns, because workers that take several
// turns may combine the values in any way. A value on which all serial runs agree may be a measured duration, so it
// counts only on request.
func (m *Model) contents(r result, object string, withConstants bool) (parts []string) {
	for _, shape := range m.shapes() {
		items := r.items[shape]
		if len(items) == 0 || items[0].object != object {
			continue
		}
		parts = append(parts, fmt.Sprint(shape, len(items)))
		for _, name := range columnNames(items) {
			texts, at := column(items, name), position{shape, name}
			isNoise := m.isAccidental(items[0], value{name, texts[0]}) || m.namesWorker[at]
			if !isNoise && (withConstants || !m.isConstant(at)) {
				parts = append(parts, fmt.Sprint(name, texts))
			}
		}
	}
	return parts
}

func (m *Model) isConstant(at position) bool {
	var texts []string
	for _, r := range m.runs {
		if len(r.order) > 0 {
			texts = append(texts, column(r.items[at.shape], at.name)...)
		}
	}
	slices.Sort(texts)
	return len(slices.Compact(texts)) < 2
}
