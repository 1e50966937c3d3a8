package app

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// These describe a race more closely. Its kind stays the same, so that baselines keep accepting it.
var (
	readBeforeLock = description{checks.Bug, "a worker acts on data that it read before it had the lock", "Read the data, or check the condition again, after acquiring the lock."}
	differentLocks = description{checks.Bug, "workers change the same data under different locks", "Derive the lock's key from the data that it protects, and from nothing else."}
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
		if a.Event >= 0 && v.requests[a.Event] == "" && !v.isFrameworks(a.Event) {
			reads := readOnly.MatchString(a.Cmd)
			add(a.id(), dataUse{a.Event, reads, !reads && !strings.HasPrefix(a.Cmd, "EVAL")})
		}
	}
	for i, e := range v.Events {
		for k, table := range e.Tables {
			add(keyID{string(e.Kind), table}, dataUse{i, !e.MayWrite, k == 0 && e.Write && changedRows.MatchString(e.Reply)})
		}
		// SQLite's steps have longer names, and concern a whole database.
		if access, name, _ := strings.Cut(e.Text, " "); e.Kind == File && !strings.Contains(name, " ") {
			add(keyID{string(File), name}, dataUse{i, access == "read", access == "write"})
		}
	}
	return all
}

var changedRows = regexp.MustCompile(`^(UPDATE|DELETE|INSERT 0|OK,) [1-9]`)

// isDuring reports whether an event is the holder's, within its hold.
func (v evidence) isDuring(h *hold, event int) bool {
	e := &v.Events[event]
	return e.Worker == h.worker && event > h.acquire && e.At <= h.to
}

// staleRead applies if a holder writes data that it has last read without a lock, and that the
// previous holder has changed since.
//
//	w1   acquire  write  release
//	w2      read                  acquire  write
func (v evidence) staleRead() *cause {
	for _, uses := range v.dataUses() {
		for _, h := range v.holds {
			first := slices.IndexFunc(uses, func(u dataUse) bool { return v.isDuring(h, u.event) })
			if first < 0 || !uses[first].writes {
				continue
			}
			if read, writer := v.outdatedRead(h, uses[:first]); writer != 0 {
				return &cause{"race", read, fmt.Sprintf("w%d read this before it acquired %s. w%d changed it in between, and w%d wrote it without reading it again.",
					h.worker, v.shown(h.key), writer, h.worker)}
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
		case e.Worker == h.worker:
			return 0, 0
		case u.writes && slices.ContainsFunc(held, h.sameLock):
			writer = e.Worker
		}
	}
	return 0, 0
}

// disjointLocks applies if a holder reads and then writes a key or a file, and in between the holder
// of another lock writes it. Tables prove nothing here: the two may have used different rows.
func (v evidence) disjointLocks() *cause {
	for _, uses := range v.dataUses() {
		if kind := v.Events[uses[0].event].Kind; kind != wire.Redis && kind != File {
			continue
		}
		for _, h := range v.holds {
			if write, other := v.lostUpdate(h, uses); other != nil {
				return &cause{"race", write, fmt.Sprintf("w%d read and wrote this while it held %s. In between, w%d wrote it while it held %s.",
					h.worker, onServer(h.server, v.shown(h.key)), other.worker, onServer(other.server, v.shown(other.key)))}
			}
		}
	}
	return nil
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

// describe returns a cause with its description, as closely as the use of data shows it.
func (v evidence) describe(c *cause) (*cause, description) {
	if c.kind == "race" {
		if closer := v.disjointLocks(); closer != nil {
			return closer, differentLocks
		}
		if closer := v.staleRead(); closer != nil {
			return closer, readBeforeLock
		}
	}
	return c, descriptions[c.kind]
}
