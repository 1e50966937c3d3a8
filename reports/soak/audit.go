package soak

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/text"
)

// Origin is a group of causes, named for a column of the fencing audit.
type Origin string

// The origins. A fencing token cures only the first.
const (
	// LateHolder is a holder or a write that came after the end of its lease.
	LateHolder Origin = "late"
	// Servers have lost data, failed over, or had a jump of their clocks.
	Servers Origin = "servers"
	Bugs    Origin = "bugs"
	Unknown Origin = "unknown"
)

// Origin returns the group of the cause.
func (c *Cause) Origin() Origin {
	byKey := checker.Found{Exemption: c.Key}
	switch {
	case c.Severity == checks.Bug:
		return Bugs
	case judge.ByServers(byKey):
		return Servers
	case judge.IsUndetermined(byKey):
		return Unknown
	}
	return LateHolder
}

// A Harm selects one of the figures of a cause.
type Harm func(*Cause) int

// LostUpdates and BackwardTokens are the harms of the fencing audit.
func LostUpdates(c *Cause) int    { return c.LostUpdates }
func BackwardTokens(c *Cause) int { return c.BackwardTokens }

// Count returns the lock's harms that have an origin.
func (l *Lock) Count(harm Harm, origin Origin) (n int) {
	for _, c := range l.Causes {
		if c.Origin() == origin {
			n += harm(c)
		}
	}
	return n
}

// HasTokens reports whether the fencing audit applies to the lock.
func (l *Lock) HasTokens() bool { return l.Fencing != judge.Audit{} }

// Origins returns the origins that a table needs for a harm: the given ones, and any other that occurs.
func (r *Report) Origins(harm Harm, always ...Origin) []Origin {
	return slices.DeleteFunc([]Origin{LateHolder, Servers, Bugs, Unknown}, func(o Origin) bool {
		occurs := slices.ContainsFunc(r.Locks, func(l *Lock) bool { return l.Count(harm, o) > 0 })
		return !occurs && !slices.Contains(always, o)
	})
}

// FencingSummary states what the tokens have cured and what they have not, or returns "" if no lock has tokens.
func (r *Report) FencingSummary() string {
	var fenced, unfenced []*Lock
	lateWith, lateWithout, rejected := 0, 0, 0
	for _, l := range r.Locks {
		if late := l.Count(LostUpdates, LateHolder); l.HasTokens() {
			fenced, lateWith, rejected = append(fenced, l), lateWith+late, rejected+l.Rejected
		} else {
			unfenced, lateWithout = append(unfenced, l), lateWithout+late
		}
	}
	if len(fenced) == 0 {
		return ""
	}
	summary := fmt.Sprintf("With tokens, the resource rejected %s, and late holders lost %s",
		text.Count(rejected, "write"), text.Count(lateWith, "update"))
	if len(unfenced) > 0 {
		summary += fmt.Sprintf(" (%d without tokens)", lateWithout)
	}
	summary += "."
	if lost := byCause(fenced, LostUpdates); lost != "" {
		summary += " Updates were still lost: " + lost + "."
	}
	if backward := byCause(fenced, BackwardTokens); backward != "" {
		summary += " Tokens went backwards or were repeated: " + backward + "."
	}
	return summary
}

// byCause returns a phrase such as "31 by data-loss, 4 by vote-loss", or "".
func byCause(locks []*Lock, harm Harm) string {
	counts := map[string]int{}
	for _, l := range locks {
		for _, c := range l.Causes {
			key := c.Key
			if c.Severity == checks.Bug {
				key = "bugs"
			}
			counts[key] += harm(c)
		}
	}
	mostFirst := func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) }
	var parts []string
	for _, key := range slices.SortedFunc(maps.Keys(counts), mostFirst) {
		if counts[key] > 0 {
			parts = append(parts, fmt.Sprintf("%d by %s", counts[key], key))
		}
	}
	return strings.Join(parts, ", ")
}

// BugCount returns the number of the lock's bugs.
func (l *Lock) BugCount() (n int) {
	for _, c := range l.Causes {
		if c.Severity == checks.Bug {
			n++
		}
	}
	return n
}
