package app

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// dataUse is a request's use of a key that is no lock, of a table or of a file.
type dataUse struct {
	event int
	// reads and writes are both false if the effect is not known, as for a script.
	reads, writes bool
}

// dataUses returns the uses of each piece of data, in the order of their first use.
func (v evidence) dataUses() (all [][]dataUse) {
	index := map[keyID]int{}
	add := func(id keyID, use dataUse) {
		if _, ok := index[id]; !ok {
			index[id], all = len(all), append(all, nil)
		}
		all[index[id]] = append(all[index[id]], use)
	}
	for _, a := range v.Accesses {
		if a.Event >= 0 && v.requests[a.Event] == "" && !v.isBrokers(a.Event) {
			reads := readOnly.MatchString(a.Cmd)
			add(a.id(), dataUse{a.Event, reads, !reads && !strings.HasPrefix(a.Cmd, "EVAL")})
		}
	}
	for i, e := range v.Events {
		if v.requests[i] != "" {
			continue
		}
		for k, table := range e.Tables {
			add(keyID{string(e.Kind), table}, dataUse{i, !e.MayWrite, k == 0 && e.Write && changedRows.MatchString(e.Reply)})
		}
		// SQLite's steps, "read from" and "write to", concern a whole database.
		if words := strings.Fields(e.Text); e.Kind == File && (words[0] == "read" || words[0] == "write") && !v.beginsWrite(i) {
			add(keyID{string(File), words[len(words)-1]}, dataUse{i, words[0] == "read", words[0] == "write"})
		} else if e.Kind == wire.HTTP {
			add(keyID{server: wire.HTTP}, dataUse{event: i, reads: !e.Write})
		}
	}
	return all
}

// beginsWrite reports whether a step of SQLite is only the read with which each write begins.
func (v evidence) beginsWrite(event int) bool {
	e := &v.Events[event]
	next := slices.IndexFunc(v.Events[event+1:], func(o Event) bool { return o.Worker == e.Worker && o.Request > 0 })
	return strings.HasPrefix(e.Text, "read from ") && next >= 0 && strings.HasPrefix(v.Events[event+1+next].Text, "write to ") && e.Line != "" && v.Events[event+1+next].Line == e.Line
}

var changedRows = regexp.MustCompile(`^(UPDATE|DELETE|INSERT 0|OK,) [1-9]`)

// isDuring reports whether an event is the holder's, within its hold.
func (v evidence) isDuring(h *hold, event int) bool {
	e := &v.Events[event]
	return e.Worker == h.worker && event > h.acquire && e.At <= h.to
}

// staleRead applies if a holder has last read some data without a lock, the previous holder has
// changed it since, and it now writes that data or repeats the other's work.
//
//	w1   acquire  write  release
//	w2      read                  acquire  write
func (v evidence) staleRead() *cause {
	_, duplicate := v.duplicate()
	for _, uses := range v.dataUses() {
		for _, h := range v.holds {
			first := slices.IndexFunc(uses, func(u dataUse) bool { return v.isDuring(h, u.event) })
			act := -1
			if first >= 0 && uses[first].writes {
				act = uses[first].event
			}
			if duplicate >= 0 && v.isDuring(h, duplicate) && (first < 0 || duplicate < uses[first].event) {
				act = duplicate
			}
			before := slices.DeleteFunc(slices.Clone(uses), func(u dataUse) bool { return u.event >= act })
			if read, writer := v.outdatedRead(h, before); writer != 0 {
				return &cause{"race", act, fmt.Sprintf("w%d read the data at %.3fs%s, before it acquired %s. w%d changed it in between, and w%d went on without reading it again.",
					h.worker, v.Events[read].At.Seconds(), v.place(read), v.shown(h.key), writer, h.worker)}
			}
		}
	}
	return nil
}

// outdatedRead returns a holder's last use of some data before its hold, and the holder that has
// changed the data since. The latter is 0 if there is none, or if that use is no read without a lock.
func (v evidence) outdatedRead(h *hold, before []dataUse) (read, writer int) {
	for _, u := range slices.Backward(before) {
		switch e, held := &v.Events[u.event], v.heldAt(v.Trace, u.event); {
		case e.Worker == h.worker && u.reads && len(held) == 0:
			return u.event, writer
		case e.Worker == h.worker && u.writes && len(held) > 0 && !slices.ContainsFunc(held, h.sameLock): // another item of a list
		case e.Worker == h.worker:
			return 0, 0
		case u.writes && slices.ContainsFunc(held, h.sameLock):
			writer = e.Worker
		}
	}
	return 0, 0
}

// disjointLocks applies if a holder reads and then writes some data, and in between the holder
// of another lock writes it; or if two such holders do the same work at the same time.
func (v evidence) disjointLocks() *cause {
	for _, uses := range v.dataUses() {
		for _, h := range v.holds {
			if write, other := v.lostUpdate(h, uses); other != nil && v.useSameRows(h, other, uses) {
				return &cause{"race", write, fmt.Sprintf("w%d read and wrote the data while it held %s. In between, w%d wrote it while it held %s.",
					h.worker, onServer(h.server, v.shown(h.key)), other.worker, onServer(other.server, v.shown(other.key)))}
			}
		}
	}
	first, second := v.duplicate()
	if first < 0 {
		return nil
	}
	a, b := v.heldAt(v.Trace, first), v.heldAt(v.Trace, second)
	common := slices.ContainsFunc(a, func(h *hold) bool { return slices.ContainsFunc(b, h.sameLock) })
	if len(a) == 0 || len(b) == 0 || common || b[0].from > a[0].to || v.profile.Endless {
		return nil
	}
	return &cause{"race", second, fmt.Sprintf("w%d did the work while it held %s, and w%d while it held %s.",
		a[0].worker, onServer(a[0].server, v.shown(a[0].key)), b[0].worker, onServer(b[0].server, v.shown(b[0].key)))}
}

// useSameRows reports whether two holders have certainly used the same data. For a table, they must have made the same query.
func (v evidence) useSameRows(a, b *hold, uses []dataUse) bool {
	if e := &v.Events[uses[0].event]; len(e.Tables) == 0 {
		return e.Kind == wire.Redis || len(strings.Fields(e.Text)) == 2
	}
	return slices.ContainsFunc(uses, func(x dataUse) bool {
		return x.reads && v.isDuring(a, x.event) && slices.ContainsFunc(uses, func(y dataUse) bool {
			return v.isDuring(b, y.event) && v.Events[x.event].Text == v.Events[y.event].Text && v.Events[x.event].Parameters == v.Events[y.event].Parameters
		})
	})
}

// lostUpdate returns such a write of a holder, and the other's hold or nil.
func (v evidence) lostUpdate(h *hold, uses []dataUse) (write int, other *hold) {
	var own []*hold // at its latest read
	for _, u := range uses {
		during := v.isDuring(h, u.event)
		switch {
		case during && u.reads:
			own, other = v.heldAt(v.Trace, u.event), nil
		case during && u.writes && other != nil:
			return u.event, other
		case own != nil && u.writes && v.Events[u.event].Worker != h.worker && v.Events[u.event].At <= h.to:
			held := v.heldAt(v.Trace, u.event)
			if len(held) > 0 && !slices.ContainsFunc(held, func(o *hold) bool { return slices.ContainsFunc(own, o.sameLock) }) {
				other = held[0]
			}
		}
	}
	return 0, nil
}

// interleaving is a worker's read and write of some data, with another worker's write in between.
type interleaving struct{ read, between, write dataUse }

// interleavings returns those of all data.
func (v evidence) interleavings() (all []interleaving) {
	for _, uses := range v.dataUses() {
		previous := map[int]int{} // by worker, an index of uses
		for i, u := range uses {
			worker := v.Events[u.event].Worker
			if k, ok := previous[worker]; ok && uses[k].reads && !u.reads {
				if between := slices.IndexFunc(uses[k:i], func(o dataUse) bool { return !o.reads }); between >= 0 {
					all = append(all, interleaving{uses[k], uses[k+between], u})
				}
			}
			previous[worker] = i
		}
	}
	return all
}

// overwrittenBy returns the read on which a write rests and another worker's write in between, or nil.
func (v evidence) overwrittenBy(write int) []int {
	for _, x := range v.interleavings() {
		if x.write.event == write {
			return []int{x.read.event, x.between.event}
		}
	}
	return nil
}

func (v evidence) isLocked(u dataUse) bool { return len(v.heldAt(v.Trace, u.event)) > 0 }

// lateWrite applies if a worker reads under a lock, and writes after it has released that.
func (v evidence) lateWrite() *cause {
	for _, x := range v.interleavings() {
		held := v.heldAt(v.Trace, x.read.event)
		if x.write.writes && len(held) > 0 && held[0].how == released && !v.isLocked(x.write) {
			return &cause{"race", x.write.event, fmt.Sprintf("w%d read the data%s while it held %s, and wrote it after the release. w%d wrote it in between.",
				held[0].worker, v.place(x.read.event), v.shown(held[0].key), v.Events[x.between.event].Worker)}
		}
	}
	return nil
}

// unlockedUpdate applies if workers update some data at the same time, and none has made a request
// that could have taken a lock.
func (v evidence) unlockedUpdate() *cause {
	mayLock := func(e Event) bool { return e.Locks || e.Kind == wire.Redis && (e.Write || e.MayWrite) }
	for _, x := range v.interleavings() {
		if x.write.writes && len(v.holds) == 0 && !slices.ContainsFunc(v.Events[:x.between.event], mayLock) {
			return &cause{"race", x.write.event, fmt.Sprintf("w%d read the data%s and wrote it, and w%d wrote it in between. Neither had asked Redis or a database for a lock.",
				v.Events[x.write.event].Worker, v.place(x.read.event), v.Events[x.between.event].Worker)}
		}
	}
	return nil
}

// conflict returns uses of one piece of data by two workers: if possible an interleaving, and
// otherwise two of which one writes.
func (v evidence) conflict() []dataUse {
	var locked, unlocked, pair, orderedPair []dataUse // the earliest of each
	for _, x := range slices.Backward(v.interleavings()) {
		if uses := []dataUse{x.read, x.between, x.write}; slices.ContainsFunc(uses, v.isLocked) {
			locked = uses
		} else {
			unlocked = uses
		}
	}
	for _, uses := range slices.Backward(v.dataUses()) {
		for i := len(uses) - 1; i > 0; i-- {
			switch a, b := uses[i-1], uses[i]; {
			case v.Events[a.event].Worker == v.Events[b.event].Worker, !a.writes && !b.writes:
			case v.isLocked(a) && v.isLocked(b):
				orderedPair = uses[i-1 : i+1]
			default:
				pair = uses[i-1 : i+1]
			}
		}
	}
	for _, uses := range [][]dataUse{locked, unlocked, pair} {
		if uses != nil {
			return uses
		}
	}
	return orderedPair
}
