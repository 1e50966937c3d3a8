package app

import (
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/internal/view"
)

// The rows that fit the first screen of a page, and those of its timeline.
const maxScheduleRows, maxTimelineRows = 14, 5000

// Diagrams are the steps of a finding that matter most, and all of them.
type Diagrams struct {
	Schedule view.Diagram `json:"schedule"`
	Timeline view.Diagram `json:"timeline"`
}

// illustrate gives a finding its timeline and its diagrams.
func (f *Finding) illustrate(v evidence) {
	c := v.explain()
	v = v.withDatabaseLocks()
	d := v.diagnose(c)
	f.Timeline = v.timeline(d)
	shown := min(len(f.Timeline), maxTimelineRows)
	f.diagrams = Diagrams{
		Schedule: v.diagram(v.mainSteps(d, maxScheduleRows)),
		Timeline: v.diagram(f.Timeline[:shown], len(f.Timeline)-shown),
	}
}

func (v evidence) diagram(steps []checker.Step, omitted int) view.Diagram {
	d := view.Diagram{Spans: slices.Concat(v.holdSpans(), v.pauseSpans()), Omitted: omitted}
	for _, s := range steps {
		e := view.Event{Step: s}
		if what, ok := strings.CutPrefix(s.What, faultPrefix); ok {
			e.What, e.Mark = what, view.Fault
		} else if s.Who == redisLane && slices.ContainsFunc(v.holds, func(h *hold) bool { return int64(h.to) == s.T }) {
			e.Mark = view.LeaseEnd
		}
		if s.Who == redisLane {
			e.Who = view.Servers
		}
		e.What = token.ReplaceAllString(e.What, "$1..")
		d.Events = append(d.Events, e)
	}
	return d
}

// holdSpans returns when workers hold a lock, and when they go on after losing it.
func (v evidence) holdSpans() (spans []view.Span) {
	previous := map[string]*hold{}
	for _, h := range v.holds {
		who := v.who(&v.Events[h.acquire])
		from, to := v.rowTime(h.acquire, h.from), v.rowTime(h.end, h.to)
		if before := previous[h.key]; before != nil && before.to <= h.from { // it may have asked just before that ended
			from = max(from, v.rowTime(before.end, before.to))
		}
		previous[h.key] = h
		spans = append(spans, view.Span{Who: who, State: view.Holding, From: int64(from), To: int64(to)})
		if h.how == stillHeld || h.how == released || v.lockOf(h).isThrottle() {
			continue
		}
		// It ends with the worker's last work or attempt to release.
		end := to
		for i, next := h.acquire, v.next(h); i < len(v.Events) && v.Events[i].At < next; i++ {
			if e := &v.Events[i]; e.Worker == h.worker && (v.isWork(v.Trace, i) || v.requests[i] == h.key) && !sameSite(v.Trace, i, h.acquire) {
				end = max(end, e.At)
			}
		}
		spans = append(spans, view.Span{Who: who, State: view.Lapsed, From: int64(to), To: int64(end)})
	}
	return spans
}

// rowTime returns where to draw the effect of an event, which may be -1. A row has the time at which
// a request was sent, and its effect belongs there unless it had to wait.
func (v evidence) rowTime(event int, effect time.Duration) time.Duration {
	const transit = 2 * time.Millisecond
	if event >= 0 && effect-v.Events[event].At < transit {
		return v.Events[event].At
	}
	return effect
}

func (v evidence) pauseSpans() (spans []view.Span) {
	for _, f := range v.Plan.injections() {
		note := faultPrefix + pausePrefix + seconds(f.For)
		for _, e := range v.Events {
			if e.Kind == Note && e.Text == note {
				spans = append(spans, view.Span{Who: v.who(&e), State: view.Paused, From: int64(e.At), To: int64(e.At + f.For)})
			}
		}
	}
	return spans
}
