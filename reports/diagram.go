package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/core/text"
	"github.com/holdfast-io/holdfast/reports/incident"
)

// timelineDiagram is a lane diagram under construction.
type timelineDiagram struct {
	frame
	h        *history.History
	facts    *facts.Facts
	holds    []*facts.Acquisition
	overlaps []Overlap
	faults   []facts.Fault
	fates    map[int]facts.Fate
	badges   map[string]rune
	// terse omits the length of the run from the header.
	terse bool
}

// Diagram draws the relevant part of a run as a text timeline of at most width columns, with a lane
// for each client, each key on a node and each fault. If colour is set, it highlights violations.
// It returns nil for a history without events.
func Diagram(h *history.History, results []checker.Result, width int, colour bool) []string {
	if h == nil || len(h.Events) == 0 {
		return nil
	}
	return DiagramOf(facts.Gather(clampTimes(h)), results, width, colour)
}

// DiagramOf is like [Diagram], but takes the facts of a history that has been passed through [Tame].
func DiagramOf(gathered *facts.Facts, results []checker.Result, width int, colour bool) []string {
	return drawTimeline(&timelineDiagram{facts: gathered}, results, width, colour)
}

// drawTimeline lays out p and returns its lines.
func drawTimeline(p *timelineDiagram, results []checker.Result, width int, colour bool) []string {
	gathered := p.facts
	h := gathered.History
	gutter := gutterOf(h, width)
	p.h, p.holds, p.faults, p.badges = h, holdsOf(gathered), gathered.Faults, map[string]rune{}
	p.fates = gathered.Fates()
	p.frame = newFrame(gathered, results, width-gutter-2)
	p.findOverlaps(results)
	clients, leftClients := p.chooseClients()

	var notes []string
	note := func(n int, what string) {
		if n > 0 {
			notes = append(notes, fmt.Sprintf("(%s not drawn)", text.Count(n, "more "+what)))
		}
	}
	clientLanes, leftLanes := p.clientLanes(clients)
	lanes := slices.Clone(clientLanes)
	lanes = append(lanes, p.overlapLane()...)
	lanes = append(lanes, p.leaseLane()...)
	keys, leftNodes := p.keyLanes()
	lanes = append(lanes, keys...)
	bands, leftFaults := p.faultLanes()
	lanes = append(lanes, bands...)
	lanes = append(lanes, p.machineLane()...)
	note(leftClients, "client")
	note(leftLanes, "client lane")
	note(leftNodes, "key")
	note(leftFaults, "fault")
	note(p.undrawnLosses(clientLanes), "lost write")

	colors := colorizer{on: colour}
	out := wrap(p.header(), width, "")
	labels, ticks := p.axis()
	out = append(out, row("", labels, gutter), row("", ticks, gutter))
	for _, l := range lanes {
		out = append(out, colors.lane(l, gutter))
	}
	out = append(out, notes...)
	return append(out, p.legend(clientLanes, keys, width)...)
}

// undrawnLosses counts the lost writes that lie outside the frame, or share a column with another mark.
func (p *timelineDiagram) undrawnLosses(clientLanes []*lane) (n int) {
	for _, fate := range p.fates {
		if fate == facts.LostWrite {
			n++
		}
	}
	for _, l := range clientLanes {
		n -= strings.Count(string(l.cells), "*")
	}
	return n
}

// maxDrawnTime is the latest instant that is drawn, about a year.
const maxDrawnTime = int64(1) << 55

// clampTimes clamps impossible times so that the layout arithmetic cannot overflow. A malformed
// history must still get a report.
func clampTimes(h *history.History) *history.History {
	clamp := func(t int64) int64 { return min(max(t, 0), maxDrawnTime) }
	out := &history.History{Header: h.Header, Events: slices.Clone(h.Events)}
	out.Header.TTL = time.Duration(clamp(int64(h.Header.TTL)))
	out.Header.Drift = min(max(h.Header.Drift, 0), 1)
	for i := range out.Events {
		out.Events[i].T = clamp(out.Events[i].T)
	}
	return out
}

// gutterOf returns the width of the label column.
func gutterOf(h *history.History, width int) int {
	labels, several, threaded := keyLabels(h), 0, 0
	locks := map[string]bool{}
	for _, e := range h.Events {
		if e.Op != nil && e.Op.F == history.Acquire {
			locks[e.Op.Lock] = true
			threaded = max(threaded, min(e.Op.Thread, 1)*len("/2"))
		}
	}
	if len(locks) > 1 {
		several = 1 // lanes name the lock
	}
	widest := len("c1 lease")
	for _, e := range h.Events {
		switch {
		case e.Op != nil:
			widest = max(widest, len(e.Op.Client)+len(" lease"), len(e.Op.Client)+1+len(e.Op.Lock)*several+threaded)
		case e.Server != nil:
			widest = max(widest, len(e.Server.Node)+1+len(labels[e.Server.Key]))
		case e.Nemesis != nil && e.Nemesis.Phase == history.Start:
			widest = max(widest, len(facts.Fault{Fault: e.Nemesis.Fault}.Name()))
		}
	}
	return min(widest, 14, width/4) + 2
}

func row(label string, cells []rune, gutter int) string {
	name := []rune(Printable(label))
	name = name[:min(len(name), gutter-2)]
	pad := strings.Repeat(" ", gutter-len(name))
	return strings.TrimRight(string(name)+pad+string(cells), " ")
}

func (p *timelineDiagram) header() string {
	s := fmt.Sprintf("Who held the lock%s, %s to %s (%s", p.theLocks(), sec(p.from), sec(p.to), p.why)
	if p.why != "the whole run" && !p.terse {
		s += fmt.Sprintf("; the run lasted %s", sec(p.end))
	}
	s += fmt.Sprintf("); 1 column = %s", sec(p.step))
	if ttl := int64(p.h.Header.TTL); ttl > 0 {
		s += fmt.Sprintf(", TTL %s = %d columns", sec(ttl), (ttl+p.step/2)/p.step)
	}
	return s
}

// findOverlaps collects the overlaps that are visible in the frame. That of the first incident comes first.
func (p *timelineDiagram) findOverlaps(results []checker.Result) {
	for _, o := range Overlaps(p.facts, results) {
		if slices.ContainsFunc(o.Times, func(i facts.Interval) bool { return p.shows(i.From, i.To) }) {
			p.overlaps = append(p.overlaps, o)
		}
	}
	x, _ := incident.First(results)
	for _, own := range Overlaps(p.facts, x.Results()) {
		if i := slices.IndexFunc(p.overlaps, func(o Overlap) bool { return slices.Equal(o.Holds, own.Holds) }); i > 0 {
			p.overlaps[0], p.overlaps[i] = p.overlaps[i], p.overlaps[0]
		}
	}
}

// chooseClients selects the clients to draw: those in a violation first, then those active in the
// frame, then the rest. It assigns every client a badge.
func (p *timelineDiagram) chooseClients() (chosen []string, left int) {
	rank := map[string]int{}
	offer := func(client string, r int) {
		if old, ok := rank[client]; client != "" && (!ok || r < old) {
			rank[client] = r
		}
	}
	for _, e := range p.h.Events {
		r := 2
		if p.shows(e.T, e.T) {
			r = 1
		}
		switch {
		case e.Op != nil:
			offer(e.Op.Client, r)
		case e.Resource != nil:
			offer(e.Resource.Client, r)
		}
	}
	for _, o := range p.overlaps {
		for _, a := range o.Holds {
			offer(a.Client, 0)
		}
	}
	all := make([]string, 0, len(rank))
	for c := range rank {
		all = append(all, c)
	}
	slices.SortFunc(all, natural)
	for _, c := range all {
		p.badge(c)
	}
	slices.SortStableFunc(all, func(a, b string) int { return rank[a] - rank[b] })
	if len(all) > maxDrawnClients {
		left, all = len(all)-maxDrawnClients, all[:maxDrawnClients]
	}
	slices.SortFunc(all, natural)
	return all, left
}

const badgeMarks = "123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

// badge returns the character that stands for a client in the key lanes: the last digit of its name
// if that is free, or else the next free character.
func (p *timelineDiagram) badge(client string) rune {
	if b, ok := p.badges[client]; ok {
		return b
	}
	taken := map[rune]bool{}
	for _, b := range p.badges {
		taken[b] = true
	}
	b := '?'
	if n := len(client); n > 1 && strings.ContainsRune("123456789", rune(client[n-1])) &&
		!unicode.IsDigit(rune(client[n-2])) && !taken[rune(client[n-1])] {
		b = rune(client[n-1])
	} else if i := strings.IndexFunc(badgeMarks, func(r rune) bool { return !taken[r] }); i >= 0 {
		b = rune(badgeMarks[i])
	}
	p.badges[client] = b
	return b
}

// overlapLane marks when two clients hold at once.
func (p *timelineDiagram) overlapLane() []*lane {
	if len(p.overlaps) == 0 {
		return nil
	}
	l := &lane{label: p.tooMany(), cells: blank(p.cols, ' '), alarm: true}
	for _, o := range p.overlaps {
		for _, i := range o.Times {
			for c := p.col(i.From); p.shows(i.From, i.To-1) && c <= p.col(i.To-1); c++ {
				l.cells[c] = '^'
			}
		}
	}
	return []*lane{l}
}

// leaseLane draws the most relevant lease: the one that ends first in the first overlap, or else the
// first in the frame.
func (p *timelineDiagram) leaseLane() []*lane {
	var lease *facts.Acquisition
	for _, a := range p.holds {
		if p.shows(a.Done, a.Done) {
			lease = a
			break
		}
	}
	if len(p.overlaps) > 0 {
		lease = slices.MinFunc(p.overlaps[0].Holds, func(a, b *facts.Acquisition) int { return cmp.Compare(a.LeaseEnd, b.LeaseEnd) })
	}
	ttl := int64(p.h.Header.TTL)
	if lease == nil || ttl <= 0 || !p.shows(lease.LeaseStart, lease.LeaseEnd) {
		return nil
	}
	l := &lane{label: lease.Client + " lease", cells: blank(p.cols, ' ')}
	words := "TTL " + sec(ttl)
	if lease.LeaseEnd-lease.LeaseStart > ttl+ttl/100 {
		words = "lease, renewed"
	}
	p.bands(l, '-', band{lease.LeaseStart, lease.LeaseEnd, words})
	return []*lane{l}
}

// legend explains the marks that were drawn, and no others.
func (p *timelineDiagram) legend(clients, keys []*lane, width int) []string {
	used := map[rune]bool{}
	for _, l := range clients {
		for _, r := range l.cells {
			used[r] = true
		}
	}
	var words []string
	for _, s := range symbols {
		if used[s.mark] {
			words = append(words, fmt.Sprintf("%c %s", s.mark, s.meaning))
		}
	}
	if len(p.overlaps) > 0 {
		words = append(words, "^ "+p.clash())
	}
	owners := map[rune]bool{}
	for _, l := range keys {
		for _, r := range l.cells {
			owners[r] = owners[r] || !l.counts
		}
	}
	var who []string
	for client, b := range p.badges {
		if owners[b] {
			who = append(who, fmt.Sprintf("%c = %s", b, Printable(client)))
		}
	}
	slices.Sort(who)
	if what := p.counted(); what != "" {
		words = append(words, what)
	}
	if len(who) > 0 {
		words = append(words, "key lanes: owner on the node ("+strings.Join(who, ", ")+", . = nobody)")
	}
	var lines []string
	for _, line := range list(words, "   ", width) {
		if len([]rune(line)) > width {
			lines = append(lines, wrap(line, width, "  ")...)
			continue
		}
		lines = append(lines, line)
	}
	return lines
}
