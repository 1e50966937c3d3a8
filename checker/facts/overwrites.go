package facts

import (
	"slices"

	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/core/lists"
)

// Overwrite is a write that has made other writes lost.
type Overwrite struct {
	Arrival
	// Lost has those writes, in the order of their arrival.
	Lost []Arrival
}

// Overwrites returns the writes that have made others lost, in the order of their arrival.
//
// A version descends from the version that its writer had read. A write is lost if the resource has acknowledged it,
// and the final version does not descend from it. It belongs to the first later write that does not descend from it.
// An overwritten write can return, and is then not lost:
//
//	c1 reads version 0
//	c2 writes version 1, and reads it again
//	c1 writes version 2, from 0      version 1 is gone for now
//	c2 writes version 3, from 1      version 1 is back, and version 2 is lost
func (f *Facts) Overwrites() (all []Overwrite) {
	writes := lists.Filter(f.Resource, func(w Arrival) bool { return w.F == history.Write && w.Applied })
	isKept := map[int64]bool{}
	for i, w := range slices.Backward(writes) {
		if i == len(writes)-1 || isKept[w.Version] {
			isKept[w.Version], isKept[w.Seen] = true, true
		}
	}
	// intact has the writes from which every later write so far descends.
	var intact []Arrival
	for _, w := range writes {
		n := len(intact)
		for n > 0 && intact[n-1].Version > w.Seen {
			n--
		}
		if lost := lists.Filter(intact[n:], func(x Arrival) bool { return !isKept[x.Version] }); len(lost) > 0 {
			all = append(all, Overwrite{Arrival: w, Lost: lost})
		}
		intact = append(intact[:n], w)
	}
	return all
}

// Fate is what has become of an acknowledged write.
type Fate int

// The fates. An overwrite that is lost in turn is [LostWrite].
const (
	KeptWrite Fate = iota
	OverwritingWrite
	LostWrite
)

// Fates maps the event of each write to its fate.
func (f *Facts) Fates() map[int]Fate {
	fates := map[int]Fate{}
	for _, o := range f.Overwrites() {
		fates[o.Index] = OverwritingWrite
		for _, w := range o.Lost {
			fates[w.Index] = LostWrite
		}
	}
	return fates
}
