package app

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/checker"
)

const (
	// maxSteps is the length of a schedule. The HTML timeline has all events.
	maxSteps                = 26
	maxRequest, maxResponse = 64, 24
)

// redisLane has the steps that are no worker's.
const redisLane = "redis"

// token matches a random token, of which the beginning is enough.
var token = regexp.MustCompile(`\b([0-9a-f]{6})[0-9a-f-]{18,}\b`)

func shorten(text string, length int) string {
	runes := []rune(token.ReplaceAllString(text, "$1.."))
	if len(runes) > length {
		return string(runes[:length-2]) + ".."
	}
	return string(runes)
}

// step is a line of a schedule, with how much it matters.
type step struct {
	checker.Step
	weight int
	// event is its index, or -1.
	event int
}

// The weights of steps.
const (
	incidental = iota
	background
	relevant
	essential
)

// steps returns all events and the ends of leases, in order, at full length if whole is set.
func (v evidence) steps(d diagnosis, whole bool) []step {
	var all []step
	overtaken := v.overtaken()
	for i, e := range v.Events {
		s := step{checker.Step{T: int64(cmp.Or(overtaken[i], e.At)), Who: v.who(&e), What: e.Text, Line: v.lineOf(i), Culprit: i == d.culprit}, v.weight(i), i}
		switch {
		case e.Worker == 0:
			s.Who = redisLane
		case e.Kind == Output:
			if at := strings.Index(e.Text, v.Match); !whole && at > 0 && at+len(v.Match) > maxRequest-2 {
				s.What = ".." + e.Text[at:] // the match would be cut off
			}
			s.What = "prints " + exchange("", s.What, "", whole)
		case e.Request > 0:
			s.What = exchange(e.Server, e.Shown, e.ShownReply, whole) + v.effect(i)
		}
		if s.Culprit || slices.Contains(d.related, i) {
			s.weight = essential
		}
		all = append(all, s)
	}
	for _, h := range v.holds {
		if (h.how == expired || h.how == lost) && len(v.Events) > 0 && h.to < v.Events[len(v.Events)-1].At {
			what := fmt.Sprintf("%s's %s %s", v.who(&v.Events[h.acquire]), v.shown(h.key), map[ending]string{expired: "expires", lost: "is lost"}[h.how])
			s := step{checker.Step{T: int64(h.to), Who: redisLane, What: what}, essential, -1}
			if v.lockOf(h).isThrottle() && h.acquire != d.culprit {
				s.weight = relevant
			}
			all = append(all, s)
		}
	}
	slices.SortStableFunc(all, func(a, b step) int { return cmp.Compare(a.T, b.T) })
	return all
}

// overtaken returns the times at which to show the requests that were refused because a later one
// reached the server first. In the order in which they were sent, a free lock would seem to be refused.
func (v evidence) overtaken() map[int]time.Duration {
	times, acquired := map[int]time.Duration{}, map[int]*hold{}
	for _, h := range v.holds {
		acquired[h.acquire] = h
	}
	latest := map[keyID]*hold{}
	for _, a := range v.Accesses { // they are in the server's order
		if h := acquired[a.Event]; h != nil {
			latest[a.id()] = h
		} else if h := latest[a.id()]; h != nil && a.Event < h.acquire && a.Event != v.Struck && slices.Contains(v.refused, a.Event) {
			times[a.Event] = v.Events[h.acquire].At + 1
		}
	}
	return times
}

// timeline returns the steps of a failing run, without a service's startup and the loading of scripts.
func (v evidence) timeline(d diagnosis) []checker.Step {
	firstRequest := slices.IndexFunc(v.Events, func(e Event) bool { return e.Kind == Received })
	return v.rows(slices.DeleteFunc(v.steps(d, true), func(s step) bool {
		return s.weight == incidental && (s.T < 0 || s.event < firstRequest || isNoScript(&v.Events[s.event]))
	}), true)
}

func (v evidence) rows(steps []step, whole bool) (rows []checker.Step) {
	for _, s := range steps {
		for _, row := range v.split(s, whole) {
			rows = append(rows, row.Step)
		}
	}
	return rows
}

// anyWorker stands for any of the requests at a shared replica.
const anyWorker = "w*"

func (v evidence) who(e *Event) string {
	if v.Unattributed && e.Kind != Received && e.Kind != Response {
		return anyWorker
	}
	return fmt.Sprint("w", e.Worker)
}

// onServer labels a request or a key with its server, unless that is the default one.
func onServer(server, text string) string {
	if server == "" {
		return text
	}
	return "[" + server + "] " + text
}

// changedHold returns the first hold that a request begins or ends, or nil.
func (v evidence) changedHold(event int) *hold {
	for _, h := range v.holds {
		if h.acquire == event || h.end == event {
			return h
		}
	}
	return nil
}

// effect describes what a request did to a lock.
func (v evidence) effect(event int) string {
	switch h := v.changedHold(event); {
	case h == nil:
	case h.acquire == event && h.end == event:
		return " (acquires and releases)"
	case h.acquire == event:
		return " (acquires)"
	case h.how == released:
		return " (releases)"
	default:
		return fmt.Sprintf(" (removes w%d's lock)", h.worker)
	}
	if slices.ContainsFunc(v.minority, func(g *hold) bool { return g.acquire == event }) {
		return " (no majority)"
	}
	return ""
}

func (v evidence) weight(event int) int {
	e := &v.Events[event]
	switch {
	case event == v.Struck, e.Kind == Note && (strings.HasPrefix(e.Text, faultPrefix) || e.Text == electedNote):
		return essential
	case e.Kind == Note && strings.HasPrefix(e.Text, delayPrefix):
		return v.delayWeight(event)
	case e.At < 0 && v.effect(event) == "": // a replica's startup
		return incidental
	case e.Kind == Received, e.Kind == Response:
		return relevant
	case e.Kind == Output && v.Repeated >= 0 && strings.Contains(e.Text, v.Match):
		return essential
	case e.Kind == Output && (strings.HasPrefix(e.Text, " ") || stackFrame.MatchString(e.Text) || v.Exits[e.Worker-1].Status != 0 && !problem.MatchString(e.Text)):
		return incidental
	case e.Kind == Output && v.Served && strings.HasPrefix(e.Text, "<"): // an error page
		return incidental
	case isNoScript(e) && v.isRetried(event, e.Shown), e.Kind == Note && e.Text == "starts":
		return incidental
	case e.Kind == Output && !v.hasAcquired(e.Worker, event):
		return incidental // such as a banner
	case e.Kind == Output, e.Kind == Note:
		return background
	case v.effect(event) != "":
		return relevant
	case v.isFrameworks(event) && len(v.heldAt(v.Trace, event)) == 0:
		return incidental
	case v.isFrameworks(event), v.isVote(event):
		return background
	}
	return relevant
}

// delayWeight leaves out the delays of workers that have yet to begin, or only poll.
func (v evidence) delayWeight(note int) int {
	if next := note + 1; v.Events[next].Request == 1 || slices.Contains(v.refused, next) && len(v.heldAt(v.Trace, next)) == 0 {
		return incidental
	}
	return relevant
}

// frameworkSites is how many kinds of request show that a line only starts a framework.
const frameworkSites = 6

// isFrameworks reports whether a request concerns no lock and is not the user's own, like those
// of a task queue to its broker.
func (v evidence) isFrameworks(event int) bool {
	e := &v.Events[event]
	if e.Kind != "redis" || v.requests[event] != "" {
		return false
	}
	hasLines := len(v.holds) > 0 && v.Events[v.holds[0].acquire].Line != ""
	return e.Line == "" && hasLines || len(v.sites[e.Line]) >= frameworkSites
}

// isBrokers is isFrameworks for a program that never ends. In another, many requests from one line
// are more likely to come from the user's own helper function.
func (v evidence) isBrokers(event int) bool { return v.profile.Endless && v.isFrameworks(event) }

// isNoScript reports whether a request is a script that the client has yet to load.
func isNoScript(e *Event) bool { return isNoScriptReply(e.Reply) }

func isNoScriptReply(reply string) bool { return strings.HasPrefix(reply, "NOSCRIPT") }

// isRetried reports whether a worker went on to run the script that Redis did not have.
func (v evidence) isRetried(event int, shown string) bool {
	e := &v.Events[event]
	_, args, _ := strings.Cut(shown, " ")
	return slices.ContainsFunc(v.Events[event+1:min(len(v.Events), event+maxPipeline)], func(o Event) bool {
		return o.Worker == e.Worker && o.At-e.At < time.Second && strings.Contains(o.Shown, args) && o.Request > 0 && !isNoScript(&o)
	})
}

// schedule returns the steps of the text report.
func (v evidence) schedule(d diagnosis) []checker.Step {
	rows, omitted := v.mainSteps(d, maxSteps)
	if omitted > 0 {
		rows = append(rows, checker.Step{T: rows[len(rows)-1].T, What: fmt.Sprintf("(%d more steps are in the timeline)", omitted)})
	}
	return rows
}

// mainSteps returns the steps that matter most, preferring those near the fault and the culprit.
func (v evidence) mainSteps(d diagnosis, limit int) (_ []checker.Step, omitted int) {
	all := v.fold(v.steps(d, false))
	var anchors, order []int
	for i, s := range all {
		order = append(order, i)
		if s.weight == essential {
			anchors = append(anchors, i)
		}
	}
	distance := func(i int) int {
		if all[i].Culprit { // it stays even if essential steps must go
			return -1
		}
		least := len(all) + i
		for _, a := range anchors {
			least = min(least, max(a-i, i-a))
		}
		return least
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Or(all[b].weight-all[a].weight, distance(a)-distance(b)) })
	var kept []step
	n := 0
	for rows := 0; n < len(order) && rows < limit; n++ {
		rows += len(v.split(all[order[n]], false))
	}
	for _, i := range slices.Sorted(slices.Values(order[:n])) {
		kept = append(kept, all[i])
	}
	return v.rows(kept, false), len(all) - len(kept)
}
