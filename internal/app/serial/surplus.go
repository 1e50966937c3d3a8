package serial

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// selection chooses the items of one shape that are counted together.
type selection func(result, []item) []item

func all(_ result, items []item) []item { return items }

// mostRepeated returns the largest group of items that stand for the same work.
func (m *Model) mostRepeated(_ result, items []item) []item { return largestGroup(items, m.identity) }

func largestGroup(items []item, identity func(item) string) (most []item) {
	groups := map[string][]item{}
	for _, it := range items {
		id := identity(it)
		groups[id] = append(groups[id], it)
		if len(groups[id]) > len(most) {
			most = groups[id]
		}
	}
	return most
}

// mostBeforeLock returns the largest group of items that one thread has produced before its worker first asks for a
// lock. Later items are not counted, because a worker that is refused may rightly try again.
func mostBeforeLock(r result, items []item) (most []item) {
	hasAsked := map[int]bool{}
	for i, e := range r.All() {
		if asks := r.TouchesLock(i) || e.Does(trace.Lock); !asks || hasAsked[e.Worker] || e.IsStartup() {
			continue
		}
		hasAsked[e.Worker] = true
		own := slices.DeleteFunc(slices.Clone(items), func(it item) bool {
			call := &r.Events[it.Event]
			return it.Event > i || call.Worker != e.Worker || call.Thread != e.Thread
		})
		if len(own) > len(most) {
			most = own
		}
	}
	return most
}

func counting(shape string, counted selection) func(result) int {
	return func(r result) int { return len(counted(r, r.items[shape])) }
}

// greatest returns the greatest count in any of some runs.
func greatest(runs []reference, count func(result) int) (most int) {
	for _, r := range runs {
		most = max(most, count(r.result))
	}
	return most
}

// limitFor returns the greatest count that a run may have, which is normally the greatest count among its peers.
//
// The count may grow with each arrival, as when every request adds a row. If no serial run has the arrivals of this
// run, then each of them may add as much as one worker does alone.
func (m *Model) limitFor(r result, peers []reference, count func(result) int) int {
	limit, alone := greatest(peers, count), greatest(m.singles(), count)
	switch {
	case !m.hasArrivals(), greatest(m.runs, count) == alone:
		return limit
	case m.isPartial:
		return max(limit, r.arrivals()*max(alone, 1))
	}
	return limit + max(r.arrivals()-m.workers, 0)*max(alone, 1)
}

// isLimited reports whether the serial runs set an upper limit for a count, so that exceeding it is a bug. They set
// none for:
//
//   - data that expires;
//   - a line or a status that every worker has, such as "starting", because it does not show who did the work;
//   - recurring work, such as a scheduled job, if a longer serial run does more of it.
func (m *Model) isLimited(shape string, counted selection) bool {
	most, alone := greatest(m.runs, counting(shape, counted)), greatest(m.singles(), counting(shape, counted))
	example := m.work[shape]
	onlyReports := example.Kind == trace.LineItem || example.Kind == trace.StatusItem
	switch {
	case example.Expires, most == 0:
		return false
	case m.recurs(example.item), onlyReports && !m.hasArrivals():
		return most == alone
	case onlyReports:
		return most < m.workers*alone
	}
	return true
}

// measure is a way to count the items of a shape.
type measure struct {
	counted selection
	// verb follows an example of the items in a message.
	verb       string
	byIdentity bool
}

// measuresOf returns the ways in which serial runs limit the items of a shape.
func (m *Model) measuresOf(shape string) []measure {
	measures := []measure{{m.mostRepeated, "occurs", true}, {all, "and others like it occur", false}}
	if m.recurs(m.work[shape].item) && !m.timed[shape] {
		measures[0].counted = m.mostRepeatedAtAnyTime
	}
	if m.work[shape].guard == unguarded {
		measures = []measure{{mostBeforeLock, "occurs in one worker", false}}
	}
	return slices.DeleteFunc(measures, func(x measure) bool { return !m.isLimited(shape, x.counted) })
}

// surplus finds an effect of one shape that occurs more often in a run than the serial runs allow. For example, two
// workers send a receipt for one order, whereas each serial run sends one receipt.
func (m *Model) surplus(r result, peers []reference, shape string) *difference {
	if !m.hasLimitsFor(r, m.work[shape].guard) {
		return nil
	}
	completed := slices.DeleteFunc(slices.Clone(r.items[shape]), func(it item) bool {
		return m.isAbandoned(r, it) || m.reportsSetback(r, it) || (!it.isData() && r.isStartup(it.Event))
	})
	d := m.surplusOf(r, peers, shape, completed)
	if m.work[shape].Kind != trace.LineItem {
		return cmp.Or(d, m.closeRounds(shape, completed))
	}
	if d == nil {
		return nil
	}
	// Only the lines that stand for work count. To find them is costly, and most runs do not get here.
	if d = m.surplusOf(r, peers, shape, m.linesOfWork(r, completed, fullMatch)); d != nil {
		return d
	}
	if d = m.surplusOf(r, peers, shape, m.linesOfWork(r, completed, uncertainMatch)); d != nil {
		d.isUndecided = true
		d.message += ". One of its workers has changed no data, so that is harmless if the line is only a log"
	}
	return d
}

// surplusOf is [Model.surplus] for some of a run's items.
func (m *Model) surplusOf(r result, peers []reference, shape string, items []item) *difference {
	if len(items) < 2 {
		return nil
	}
	for _, x := range m.measuresOf(shape) {
		if x.byIdentity && m.mayLookAlike(r, items[0]) {
			continue
		}
		count := counting(shape, x.counted)
		found, limit := m.inOneWindow(r, x.counted(r, items)), m.limitFor(r, peers, count)
		if len(found) <= max(limit, 1) {
			continue
		}
		d := &difference{items: found}
		d.message = fmt.Sprintf("%s %s %d times; with one worker at a time, at most %d",
			quote(found[0]), x.verb, len(found), limit)
		if x.byIdentity && m.mayBeTwoRounds(r, found) {
			d.isUndecided = true
			d.message += ". That is harmless if these are different rounds with a timestamp of the same second"
		}
		return d
	}
	return nil
}

// mayLookAlike reports whether two equal items may stand for different work. For example, "w1 took a job" appears twice
// if one replica takes two jobs, and two refused workers may write the same row to an audit log.
func (m *Model) mayLookAlike(r result, it item) bool {
	namesWorker := len(m.anonymous(it).values) < len(it.values)
	return (namesWorker && r.reusesReplica()) || (it.isData() && m.recordsRefusal(r, it.object))
}

// reusesReplica reports whether one replica has had several turns, which it has in no serial run of its program.
func (r result) reusesReplica() bool {
	return r.Profile.Workload.Ends() && (r.Shared || r.Revisited || len(r.Restarts) > 0)
}

// hasLimitsFor reports whether the limits of the serial runs apply in a run to the effects with a guard.
//
// A gated effect may rightly happen again once a marker has expired, because that marker may be its gate. An unguarded
// effect is limited only after a lost or slow reply, to find a worker that sends it again. The count for each worker is
// meaningless if one replica has handled several requests.
func (m *Model) hasLimitsFor(r result, g guard) bool {
	switch g {
	case gated:
		return !m.outlastsMarker(r)
	case unguarded:
		return r.Had(trace.LostReply|trace.SlowReply) && !r.Shared
	}
	return true
}

// reportsSetback reports whether a call seems to be an alert, and not the work. A program may post both "invoice sent"
// and "could not get the lock" to one webhook. A call is taken for an alert if no serial run has its words, and its
// worker has met a fault or a refusal before. A fault at the call's own site does not count, because the call is then
// probably a retry.
func (m *Model) reportsSetback(r result, it item) bool {
	if it.Kind != trace.CallItem || m.hasWords(it) {
		return false
	}
	call := &r.Events[it.Event]
	isEarlier := func(event int) bool { return event < it.Event && r.Events[event].Worker == call.Worker }
	isSetback := func(f trace.Fault) bool { return isEarlier(f.Event) && r.Events[f.Event].Site != call.Site }
	return r.followsRefusal(it.Event) || slices.ContainsFunc(r.Faults, isSetback)
}

// isAbandoned reports whether a line has only announced work that a fault then cut short.
func (m *Model) isAbandoned(r result, it item) bool {
	return m.work[it.shape].announces && slices.ContainsFunc(r.Faults, func(fault trace.Fault) bool {
		return fault.Worker == r.Events[it.Event].Worker && it.Event < fault.Event && r.WasInterrupted(fault.Worker)
	})
}

// inOneWindow returns the items that count against a limit. Usually those are all of them.
//
// But a run with a fault may last longer than every serial run, and a scheduled job may then be due again. If the
// serial runs have sent one hourly report, a second report an hour later is no bug. So in such a run only the largest
// group of items counts that fits into the length of the first serial run.
func (m *Model) inOneWindow(r result, items []item) (most []item) {
	isOnRequest := m.hasArrivals() && !slices.ContainsFunc(items, m.recurs)
	if isOnRequest || r.Stop <= m.longest {
		return items
	}
	for first, last := 0, 0; last < len(items) && !items[last].isData(); last++ {
		for r.Events[items[last].Event].At-r.Events[items[first].Event].At > m.window {
			first++
		}
		if last+1-first > len(most) {
			most = items[first : last+1]
		}
	}
	return most
}
