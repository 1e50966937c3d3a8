package facts

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/history"
)

// Lapse is a stretch of time in which a granted acquisition was not on record:
// fewer nodes than its quorum carried its token.
type Lapse struct {
	Interval
	// Index of the event at which it began, and the words for its cause.
	Index int
	Cause string
	// By is the client whose command caused it, if one did.
	By string
}

// Causes of a lapse.
const (
	LapseNever       = "never-there"
	LapseExpired     = "expired"
	LapseDeleted     = "deleted"
	LapseOverwritten = "overwritten"
	LapseLost        = "lost"
	// LapseDeposed: granted by a node, named in by, that had been replaced as the
	// primary.
	LapseDeposed = "deposed"
)

// carriage goes through the server trace and finds, for every granted
// acquisition whose token is known, when the nodes did not carry it, from the
// grant to the end of its watch: release invoked, loss seen, given up, crashed,
// or the end of the history.
//
// In a replicated topology only the primary counts. A replica that is promoted
// has what its promotion reports, and nothing else:
//
//	0    c1's SET runs on n1, the primary
//	0.1  n1 dies, n2 is promoted and reports no key: c1's lapse begins
//
// In a Redis Cluster the same holds key by key: the node that counts is the one
// that serves the key's slot, and a slot may move with its keys as well:
//
//	0    c1's SET runs on n1
//	0.1  n2 reports that the key has moved there: now n2 counts, and has it
//	0.1  n1 reports that the key is gone: no lapse
type carriage struct {
	facts  *Facts
	quorum int
	owners map[Place]string
	// primary is the node that counts, and demoted are those that did, by
	// [Facts.realm]; both are empty where all nodes count.
	primary map[string]string
	demoted map[Place]bool
	// active acquisitions by their token; to is where their watch ends.
	active map[string][]*Acquisition
	// last is the step that took a token from a node last.
	last map[string]*Touch
}

func (f *Facts) carry() {
	c := &carriage{
		facts: f, quorum: f.Quorum(), owners: map[Place]string{}, primary: map[string]string{}, demoted: map[Place]bool{},
		active: map[string][]*Acquisition{}, last: map[string]*Touch{},
	}
	var granted []*Acquisition
	for _, a := range f.Holds() {
		counted := a.Alias == "" && f.History.Header.Kind != "" // by a key that names nobody
		if !counted && (a.Alias == "" || a.Key != "") {
			granted = append(granted, a)
		}
	}
	slices.SortFunc(granted, func(x, y *Acquisition) int { return cmp.Compare(x.DoneIndex, y.DoneIndex) })
	moves := f.Failovers()
	move := func(m Fault) { // a failover that took time is done at its event
		granted = c.grant(granted, m.StartIndex)
		c.promote("", m.On[1], m.StartIndex, f.History.Events[m.StartIndex].T)
	}
	for i := range f.Keys.Touches {
		s := &f.Keys.Touches[i]
		for len(moves) > 0 && moves[0].StartIndex < s.Index {
			move(moves[0])
			moves = moves[1:]
		}
		granted = c.grant(granted, s.Index)
		c.step(s)
	}
	for _, m := range moves {
		move(m)
	}
	c.grant(granted, len(f.History.Events))
}

// Failovers are the faults that made another node the primary.
func (f *Facts) Failovers() []Fault {
	if !f.History.Header.Replicates() {
		return nil
	}
	var out []Fault
	for _, x := range f.Faults {
		if (x.Fault == "failover" || x.Fault == history.Promotion) && len(x.On) == 2 {
			out = append(out, x)
		}
	}
	return out
}

// WatchEnd is the index of the event up to which an acquisition's token has to
// be on record, if its lease lasts that long.
func (f *Facts) WatchEnd(a *Acquisition) int {
	end := len(f.History.Events)
	for _, i := range []int{a.ReleaseIndex, a.CrashIndex, a.AbandonIndex} {
		if i >= 0 {
			end = min(end, i)
		}
	}
	if a.BeliefWhy == EndLost {
		end = min(end, a.BeliefEndIndex)
	}
	return end
}

// grant takes up the acquisitions that were granted before an event.
func (c *carriage) grant(granted []*Acquisition, before int) []*Acquisition {
	for len(granted) > 0 && granted[0].DoneIndex < before {
		a := granted[0]
		granted = granted[1:]
		if a.Alias == "" {
			c.nameless(a)
			continue
		}
		c.active[a.Alias] = append(c.active[a.Alias], a)
		if c.carrying(a) >= c.quorum {
			continue
		}
		l := Lapse{Interval: Interval{From: a.Done, To: Never}, Index: a.DoneIndex, Cause: LapseNever}
		if node := c.elsewhere(a); node != "" {
			l.Cause, l.By = LapseDeposed, node
		}
		// Had a quorum carried it, the lease would have begun: what was given
		// back by a failed attempt before is no cause. A permit's lease does not
		// begin with a command; there its being taken away says that it was there.
		s := c.last[a.Alias]
		if s != nil && s.T >= a.LeaseStart && (a.LeaseStart > a.Invoked || c.facts.Permits() > 0 || c.takenOver(a, s)) {
			l.Cause, l.By, l.Index = c.causeOf(s), doer(s), s.Index
		}
		a.Lapses = append(a.Lapses, l)
	}
	return granted
}

// takenOver reports whether the only node had granted an acquire before another client removed
// its token. The lease of a key without an expiry does not begin with a command either.
func (c *carriage) takenOver(a *Acquisition, removal *Touch) bool {
	return c.quorum == 1 && removal.Client != a.Client &&
		slices.ContainsFunc(c.facts.Keys.During(a), func(s *Touch) bool { return s.Made() && s.Owner == a.Alias && s.Index < removal.Index })
}

// nameless takes a grant during which its client was seen to put no token of
// its own on any node. If it has none there from before either, as a
// re-entrant lock has, and has written nothing, it was granted thin air.
func (c *carriage) nameless(a *Acquisition) {
	for _, owners := range c.owners {
		for _, token := range strings.Split(owners, ",") {
			if OwnerOf(token) == a.Client {
				return
			}
		}
	}
	k := c.facts.Keys
	if k.Cryptic(a) {
		return
	}
	sent := k.During(a)
	if slices.ContainsFunc(sent, (*Touch).Wrote) {
		return
	}
	if k.anonymous == 0 && c.facts.Slack() == 0 && len(c.facts.History.Header.Untraced) == 0 {
		a.Unasked = len(sent) == 0 && c.facts.Complete()
		a.Lapses = []Lapse{{Interval: Interval{From: a.Done, To: Never}, Index: a.DoneIndex, Cause: LapseNever}}
	}
}

// Complete says whether the server trace has every command, so that what is not
// in it did not happen: only the simulator can promise that, and not of a lock
// that keeps something in keys which the trace does not show.
func (f *Facts) Complete() bool {
	h := &f.History.Header
	return h.World == "sim" && len(h.Untraced) == 0 && !f.Keys.misdeclared && !h.Subscribed && (h.Traced || f.Untraced() == "")
}

// Baseless says of a grant that no quorum had given it when its client was told
// of it, in words; empty where one had. A slow answer is no excuse, nor has it a
// lease that could be over:
//
//	0    c1 asks; the lock says yes to itself, and takes its time
//	3    c2 is granted the lock by the server, and believes
//	11   c1 hears "yes": it has not outlived anything, it never had it
func (f *Facts) Baseless(a *Acquisition) string {
	switch {
	case !f.Complete() || len(a.Lapses) == 0 || a.Lapses[0].Cause != LapseNever:
		return ""
	case a.Unasked:
		return "it had asked no node"
	case f.Quorum() > 1:
		return fmt.Sprintf("fewer than %d nodes had granted it", f.Quorum())
	}
	return "no node had granted it"
}

// carrying counts the nodes that carry an acquisition's token.
func (c *carriage) carrying(a *Acquisition) int {
	if primary := c.primary[c.facts.realm(a.Key)]; primary != "" {
		if Carries(c.owners[Place{primary, a.Key}], a.Alias) {
			return 1
		}
		return 0
	}
	n := 0
	for _, p := range c.facts.Keys.Places {
		if p.Key == a.Key && Carries(c.owners[p], a.Alias) {
			n++
		}
	}
	return n
}

// elsewhere is a node that carries an acquisition's token and is the primary no
// more; empty where there is none.
func (c *carriage) elsewhere(a *Acquisition) string {
	realm := c.facts.realm(a.Key)
	for _, p := range c.facts.Keys.Places {
		if p.Key == a.Key && p.Node != c.primary[realm] && c.demoted[Place{p.Node, realm}] && Carries(c.owners[p], a.Alias) {
			return p.Node
		}
	}
	return ""
}

func (c *carriage) step(s *Touch) {
	c.follow(s)
	was := c.owners[s.Place]
	c.owners[s.Place] = s.Owner
	if was == s.Owner {
		return
	}
	for token := range strings.SplitSeq(was, ",") {
		if token != "" && !Carries(s.Owner, token) {
			c.last[token] = s
			c.recount(token, s.Index, s.T, c.causeOf(s), doer(s))
		}
	}
	for token := range strings.SplitSeq(s.Owner, ",") {
		if token != "" && !Carries(was, token) {
			c.recount(token, s.Index, s.T, "", s.Client)
		}
	}
}

// follow finds out from a step which node is the primary of its realm, where one
// counts at a time.
//
// Where nodes elect their primary, its promotion is on record. A replica's word
// that it has become one is not enough: the election may come to nothing, and
// no client is led there then. Nor is a command of a client, which may read on a
// replica, or ask a script that the replica refuses; only a primary takes a
// write. A primary that was replaced and goes on serving the clients on its side
// is none:
//
//	0    c1's SET runs on n1; n1 is cut off from the others
//	1.5  n2 is promoted, and has no key: c1's lapse begins
//	2    c1 releases on n1, and is granted the lock there anew: never on record
//	2.1  c2 is granted the lock on n2
func (c *carriage) follow(s *Touch) {
	if !c.facts.OneCounts() {
		return
	}
	elected := c.facts.History.Header.Topology == "sentinel"
	realm := c.facts.realm(s.Key)
	switch primary := c.primary[realm]; {
	case primary == "" && s.Client != "":
		c.primary[realm] = s.Node
	case s.Node == primary:
	case s.Cmd == history.Promoted && !elected, s.Cmd == history.Moved,
		s.Client != "" && !c.demoted[Place{s.Node, realm}] && (!elected || s.Wrote() && s.Sure):
		c.promote(realm, s.Node, s.Index, s.T)
	}
}

// promote makes a node the one that counts in a realm. What the trace knew of it
// before is what it had as a replica, or before it died.
func (c *carriage) promote(realm, node string, index int, t int64) {
	old := c.primary[realm]
	if old == node {
		return
	}
	if old != "" {
		c.demoted[Place{old, realm}] = true
		c.facts.successions = append(c.facts.successions, succession{Place: Place{old, realm}, t: t})
	}
	c.primary[realm] = node
	delete(c.demoted, Place{node, realm})
	for p := range c.owners {
		if p.Node != node || c.facts.realm(p.Key) != realm {
			continue
		}
		// An election is recorded later, and so follows the node's report of the same instant.
		before, _ := Split(c.facts.Keys.ByPlace[p], index)
		if n := len(before); n == 0 || before[n-1].Cmd != history.Promoted || before[n-1].T != t {
			c.owners[p] = ""
		}
	}
	for token, all := range c.active {
		if len(all) > 0 && c.facts.realm(all[0].Key) == realm {
			c.recount(token, index, t, LapseLost, "")
		}
	}
}

// recount opens or closes the lapses of the acquisitions with a token.
func (c *carriage) recount(token string, index int, t int64, cause, by string) {
	kept := c.active[token][:0]
	for _, a := range c.active[token] {
		if index > c.facts.WatchEnd(a) {
			continue
		}
		kept = append(kept, a)
		n := len(a.Lapses)
		open := n > 0 && a.Lapses[n-1].To == Never
		switch whole := c.carrying(a) >= c.quorum; {
		case whole && open:
			a.Lapses[n-1].To = t
		case !whole && !open:
			l := Lapse{Interval: Interval{From: t, To: Never}, Index: index, Cause: cause, By: by}
			// Permits do not expire by themselves: whoever asks next sweeps them.
			if cause == LapseOverwritten && c.facts.Permits() > 0 && by != a.Client && a.LeaseEnd-t < int64(c.facts.History.Header.TTL)/TTLTolerance {
				l.Cause, l.By = LapseExpired, ""
			}
			a.Lapses = append(a.Lapses, l)
		}
	}
	c.active[token] = kept
}

// doer is whose command a step was, in words.
func doer(s *Touch) string {
	if s.Client == "" {
		return "an unknown connection"
	}
	return s.Client
}

// causeOf is why a step took a token away. Where nodes send each other commands,
// one of no client is theirs; elsewhere it is a stranger's.
func (c *carriage) causeOf(s *Touch) string {
	switch {
	case s.Cmd == history.Expired:
		return LapseExpired
	case !s.Sure || s.Client == "" && (c.facts.OneCounts() || slices.Contains(pseudo, s.Cmd)):
		return LapseLost
	case s.Owner != "":
		return LapseOverwritten
	}
	return LapseDeleted
}

// homes notes on which key each acquisition's token was put.
func (f *Facts) homes() {
	for _, a := range f.Acquisitions {
		if a.Alias == "" {
			continue
		}
		for _, s := range f.Keys.During(a) {
			if Carries(s.Owner, a.Alias) && !f.Keys.remarks[s.Key] {
				a.Key = s.Key
			}
		}
		if a.within != nil {
			a.Key = a.within.Key
		}
		if a.Held() && a.Key != "" {
			f.Keys.homes[a.Key] = true
		}
	}
}
