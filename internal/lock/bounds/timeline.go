package bounds

import (
	"maps"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/nemesis"
)

// sameMoment is the time within which events count as simultaneous: a few round trips.
const sameMoment = 5 * time.Millisecond

// timeline is what a history shows of the holder's last hold. A time is zero if its event did not happen.
type timeline struct {
	// asked is the first acquire of the hold, and began the start of its work.
	asked, granted, began time.Duration
	// checked is when the holder decided to write, and wrote is when that write reached the resource.
	checked, wrote time.Duration
	// isApplied reports whether the resource has accepted that write.
	isApplied bool
	// believed is the end of the holder's belief, and released the call of its release.
	believed, released time.Duration
	// atGrant and atWrite fire at those events.
	atGrant, atWrite nemesis.Trigger
	hasFence         bool

	// earlier are the holder's commands on n1 before its last vote: those of an earlier hold's release, or
	// of refused attempts.
	earlier []command
	// vote is its last command on the last pivot before the grant. renewals has the first command of the first few calls
	// during the hold, and followUps the further ones of the first call. lastOfHold is the time of the latest.
	vote                *command
	renewals, followUps []command
	lastOfHold          time.Duration
	// renewedAt has the start of every such call, and extensions the commands that have postponed the expiry of a key.
	renewedAt, extensions []moment
	// hasCloseCall reports whether one of them came less than [closeCall] before that expiry.
	hasCloseCall bool
	// withLateWrite is set in a run without faults whose hold has renewals only if its write is late.
	withLateWrite *timeline
	// isUntraced reports whether those are only times of requests, of which requests fall into the hold's first TTL.
	isUntraced bool
	requests   int
	// keptVote reports whether the grant rests on the first vote that the pivot gave, with its first expiry.
	keptVote bool
	// hasLease reports whether the pivot had a key at the grant that expires within about one TTL.
	hasLease bool
	// openings are the moments of the hold at which a node dropped a key, or servers came back.
	openings []opening
	// rivalGranted is the last grant of another client.
	rivalGranted time.Duration
}

// opening is a moment at which a rival may get in.
type opening struct {
	at time.Duration
	// isFree reports whether a majority of the nodes then had no key with an expiry.
	isFree bool
}

// moment is when a node has executed a command: at is the time in the run, and clock the time on the node. A search
// keeps the timeline of every run, and a long hold has thousands of renewals, so it keeps no more of most.
type moment struct{ at, clock time.Duration }

func (c command) moment() moment { return moment{c.at, c.clock} }

// command is one command of the holder on a node.
type command struct {
	// at is its time in the run, and clock its time on the node.
	at, clock  time.Duration
	node, name string
	// call fires at the holder's last call before the command, and nth counts the commands of that name
	// since then. A strike cannot count from the start: it also counts requests that the trace lacks.
	call nemesis.Trigger
	nth  int
	// isPrompt reports whether the command followed its call at once.
	isPrompt bool
	// trigger fires when the node has executed the command.
	trigger nemesis.Trigger
}

// timelineReader builds a timeline from the events of a history, in their order.
type timelineReader struct {
	timeline
	deployment
	pivot string
	ttl   time.Duration

	// ops counts the holder's events by the trigger that matches them.
	ops map[nemesis.Trigger]int
	// commands counts its commands since its last call, by node and name. last is the latest one.
	commands map[string]int
	last     *command
	// call fires at its last call, which was at calledAt.
	call     nemesis.Trigger
	calledAt time.Duration
	// acquire fires at its last call of acquire, which was at acquiredAt.
	acquire    nemesis.Trigger
	acquiredAt time.Duration
	// sent has the holder's commands on n1 since its last grant.
	sent []command
	// keys has the PTTL of each key that exists, by node.
	keys map[string]map[string]int64
	// expiries has the first expiry of each key that the hold has set on the pivot.
	expiries map[string]time.Duration
	// latestExpiries has the present expiry of each key, by the clock of the node that has last set it.
	latestExpiries map[string]time.Duration
	// until is the end of validity that the holder was last given.
	until time.Duration
}

func readTimeline(h *history.History, d deployment) *timeline {
	r := &timelineReader{
		deployment: d, pivot: cluster.NodeName(d.pivots()), ttl: h.Header.TTL,
		ops: map[nemesis.Trigger]int{}, commands: map[string]int{},
		keys: map[string]map[string]int64{}, expiries: map[string]time.Duration{},
		latestExpiries: map[string]time.Duration{},
	}
	for _, ev := range h.Events {
		at := time.Duration(ev.T)
		switch {
		case ev.Op != nil && ev.Op.Client == holder:
			r.readOp(at, ev.Op)
		case ev.Op != nil && ev.Op.F == history.Acquire && ev.Op.Type == history.OK:
			r.rivalGranted = at
		case ev.Server != nil:
			r.readKey(at, ev.Server)
			r.readCommand(ev)
			r.readExpiry(ev.Server)
		case ev.Nemesis != nil && restoresService(ev.Nemesis):
			r.open(at)
		case ev.Resource != nil && ev.Resource.Client == holder && ev.Resource.F == history.Write:
			r.wrote, r.isApplied = at, ev.Resource.Applied
		}
	}
	if d.topology.Store() {
		r.readRequests(h.Header.Requests[holder], r.acquire, r.acquiredAt, r.ttl)
	}
	return &r.timeline
}

// restoresService reports whether a rival may be served from this event on.
func restoresService(n *history.Nemesis) bool {
	return n.Phase == history.Stop && slices.Contains([]string{"kill", "cut", history.Promotion}, n.Fault)
}

func (r *timelineReader) isHolding() bool { return r.granted > 0 && r.released == 0 }

func (r *timelineReader) readOp(at time.Duration, op *history.Op) {
	trigger := nemesis.Trigger{Op: op.F, Type: op.Type, Client: holder}
	r.ops[trigger]++
	trigger.Nth = r.ops[trigger]
	if op.Type == history.Invoke {
		r.call, r.calledAt = trigger, at
		clear(r.commands)
		if op.F == history.Acquire {
			r.acquire, r.acquiredAt = trigger, at
		}
	}
	switch {
	case op.F == history.Acquire && op.Type == history.Invoke && (r.asked == 0 || r.released > 0):
		r.timeline = timeline{asked: at, keptVote: true}
		r.until = 0
		clear(r.expiries)
	case op.F == history.Acquire && op.Type == history.OK:
		r.readGrant(at, trigger)
		r.hasFence = op.Fence != nil
	case op.F == history.Read && op.Type == history.OK:
		r.began = at
	case op.F == history.Write && op.Type == history.Invoke:
		r.checked = at
	case op.F == history.Lost, op.F == history.Abandon:
		r.endBelief(at)
	case op.F == history.Release && op.Type == history.Invoke:
		r.endBelief(at)
		r.released = at
	}
	if op.Until != nil {
		r.until = time.Duration(*op.Until)
	}
}

func (r *timelineReader) readGrant(at time.Duration, trigger nemesis.Trigger) {
	r.granted, r.atGrant = at, trigger
	// The write is counted in advance, because a holder that gives up does not make it.
	r.atWrite = nemesis.Trigger{Op: history.Write, Type: history.Invoke, Client: holder}
	r.atWrite.Nth = r.ops[r.atWrite] + 1
	r.earlier, r.sent = r.sent[:max(len(r.sent)-1, 0)], nil
	if len(r.openings) > 0 { // nothing can overlap with the hold before it begins
		r.openings = []opening{{at: at, isFree: r.isFree()}}
	}
}

func (r *timelineReader) endBelief(at time.Duration) {
	if r.believed > 0 {
		return
	}
	r.believed = at
	if r.until > 0 {
		r.believed = min(at, r.until)
	}
}

// readKey follows the keys of all nodes.
func (r *timelineReader) readKey(at time.Duration, ev *history.Server) {
	const missing = -2
	if r.keys[ev.Node] == nil {
		r.keys[ev.Node] = map[string]int64{}
	}
	_, existed := r.keys[ev.Node][ev.Key]
	isDropped := existed && ev.PTTL == missing
	r.keys[ev.Node][ev.Key] = ev.PTTL
	if ev.PTTL == missing {
		delete(r.keys[ev.Node], ev.Key)
	}
	if isDropped || ev.Cmd == history.Promoted {
		r.open(at)
	}
	if ev.Node != r.pivot || r.asked == 0 || r.granted > 0 {
		return
	}
	left := time.Duration(ev.PTTL) * time.Millisecond
	expiry := time.Duration(ev.Clock) + left
	first, isSet := r.expiries[ev.Key]
	hasNewExpiry := left > 0 && (expiry-first).Abs() > 2*sameMoment
	switch {
	case isSet && (isDropped || hasNewExpiry):
		r.keptVote = false
	case !isSet && left > 0 && ev.Client == holder:
		r.expiries[ev.Key] = expiry
		r.hasLease = r.hasLease || left <= r.ttl+sameMoment
	}
}

// open records a moment at which a rival may get in. Of several simultaneous ones it keeps the last.
func (r *timelineReader) open(at time.Duration) {
	if r.asked == 0 || r.released > 0 {
		return
	}
	if n := len(r.openings); n > 0 && at-r.openings[n-1].at < sameMoment {
		r.openings = r.openings[:n-1]
	}
	r.openings = append(r.openings, opening{at: at, isFree: r.isFree()})
}

func (r *timelineReader) isFree() bool {
	leased := 0
	for _, keys := range r.keys {
		if slices.ContainsFunc(slices.Collect(maps.Values(keys)), func(pttl int64) bool { return pttl >= 0 }) {
			leased++
		}
	}
	return r.hasLease && r.nodes-leased >= r.quorum()
}

// readCommand numbers the holder's commands as strikes and triggers count them.
func (r *timelineReader) readCommand(ev history.Event) {
	s, at := ev.Server, time.Duration(ev.T)
	if s.Client != holder {
		return
	}
	trigger := nemesis.Trigger{Command: nemesis.AnyCommand, Node: s.Node, Client: holder}
	hasEffect := trigger.Matches(ev)
	if hasEffect {
		r.ops[trigger]++
	}
	isSameCommand := r.last != nil && r.last.at == at && r.last.node == s.Node && r.last.name == s.Cmd
	if isSameCommand {
		return // the trace has an event for each of its keys
	}
	r.commands[s.Node+s.Cmd]++
	trigger.Nth = r.ops[trigger]
	c := command{
		at: at, clock: time.Duration(s.Clock), node: s.Node, name: s.Cmd, trigger: trigger,
		call: r.call, nth: r.commands[s.Node+s.Cmd], isPrompt: at-r.calledAt < sameMoment,
	}
	r.last = &c
	if !hasEffect {
		return
	}
	if s.Node == firstNode && !r.isHolding() {
		r.sent = append(r.sent, c)
	}
	switch {
	case r.isHolding() && r.decides(s.Node):
		r.readRenewal(c)
	case r.granted == 0 && s.Node == r.pivot:
		r.vote = &c
	}
}

// decides reports whether the holder's lease on a node decides when a rival gets in. After a failover that is a
// former replica.
func (r *timelineReader) decides(node string) bool { return node == r.pivot || r.topology.Replicates() }

// readExpiry notes whether the holder's latest command has postponed the expiry of a key.
func (r *timelineReader) readExpiry(ev *history.Server) {
	if ev.Client != holder || !r.decides(ev.Node) || ev.PTTL <= 0 {
		return
	}
	expiry := time.Duration(ev.Clock) + time.Duration(ev.PTTL)*time.Millisecond
	if r.isHolding() && expiry > r.latestExpiries[ev.Key]+sameMoment {
		left := r.latestExpiries[ev.Key] - time.Duration(ev.Clock)
		r.extensions, r.hasCloseCall = append(r.extensions, r.last.moment()), r.hasCloseCall || left.Abs() < closeCall
	}
	r.latestExpiries[ev.Key] = expiry
}

// survived reports whether the holder was granted the lock with its first vote, and wrote.
func (t *timeline) survived() bool { return t.wrote > 0 && t.keptVote }
