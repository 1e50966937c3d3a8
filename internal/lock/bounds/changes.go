package bounds

import (
	"math"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/text"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Change is one difference between a team's bounds and those of a remedy.
type Change struct {
	// Bound is empty unless the change is that of a dimension.
	Bound Dimension `json:"bound,omitempty"`
	// What names the setting. Yours and Needed describe its values.
	What   string `json:"what"`
	Yours  string `json:"yours"`
	Needed string `json:"needed"`
}

// shortTimeout is the client timeout that is tried. It is far longer than a round trip within one data center.
const shortTimeout = 200 * time.Millisecond

// setting is something that a team can change: a dimension, or a switch.
type setting struct {
	// Change is complete for a switch. For a dimension it lacks Needed.
	Change
	// turnOn is nil for a dimension.
	turnOn func(*Bounds)
}

// settings lists what can be changed for a lock, starting with what is usually easiest.
func (l Lock) settings(b Bounds) []setting {
	var all []setting
	addSwitch := func(isPossible bool, what, yours, needed string, turnOn func(*Bounds)) {
		if isPossible {
			all = append(all, setting{Change{What: what, Yours: yours, Needed: needed}, turnOn})
		}
	}
	addDimensions := func(dimensions ...Dimension) {
		for _, d := range dimensions {
			if slices.Contains(b.Effective(), d) && (d != TTL || l.Spec.FixedTTL == 0) {
				all = append(all, setting{Change: Change{Bound: d, What: d.Label(), Yours: d.Format(b.Get(d))}})
			}
		}
	}
	timeout, yours := min(shortTimeout, (b.TTL/20).Truncate(minClientTimeout)), "default"
	if b.ClientTimeout > 0 {
		yours = text.Duration(b.ClientTimeout)
	}
	isLonger := b.ClientTimeout == 0 || b.ClientTimeout > timeout
	addSwitch(l.hasRedisOptions() && isLonger, "client timeout", yours, text.Duration(timeout),
		func(b *Bounds) { b.ClientTimeout = timeout })
	addDimensions(CrashDowntime, TTL)
	addSwitch(b.Resource != scenarios.Issuing, "fence", "-", "tokens from the resource",
		func(b *Bounds) { b.Resource = scenarios.Issuing })
	addSwitch(b.Crash.Nodes > 0 && b.Crash.AOF != "always", "persistence (aof)", b.Crash.AOF, "always",
		func(b *Bounds) { b.Crash.AOF = "always" })
	addDimensions(FailoverDowntime, Work, Pause, ClockStep, LateMessage, CutOff, ClockRate, FailoverLag)
	return all
}

// utmost returns the bounds with each of the settings changed as far as is reasonable.
func (l Lock) utmost(b Bounds, settings []setting) Bounds {
	d, yours := l.deploy(b)
	if slices.ContainsFunc(settings, func(s setting) bool { return s.Bound == TTL }) { // downtimes follow it
		b.TTL = max(d.longTTL(yours), b.TTL)
	}
	for _, s := range settings {
		switch {
		case s.turnOn != nil:
			s.turnOn(&b)
		case s.Bound == TTL:
		case s.Bound.IsMinimum():
			b = b.With(s.Bound, max(min(2*b.TTL, MaxDuration).Seconds(), b.Get(s.Bound)))
		case s.Bound == Work && len(settings) == 1:
			b.Work = max(min(b.Work, b.TTL)/4, precision)
		case s.Bound == Work: // nobody would give up most of the work, and then make further changes
			b.Work = max(b.Work/2, precision)
		case s.Bound == ClockRate:
			b.ClockRate = 0
		default:
			b = b.With(s.Bound, min(time.Millisecond.Seconds(), b.Get(s.Bound)))
		}
	}
	return b
}

// between returns a value on the way from one of the dimension's values to a milder one. It is rounded toward the
// milder one, to a multiple of least and to between a fiftieth and a five-hundredth of the way.
func between(from, mild, share, least float64) float64 {
	if share == 0 || from == mild {
		return from
	}
	unit := max(math.Pow(10, math.Floor(math.Log10(math.Abs(mild-from)/50))), least)
	value := from + (mild-from)*share
	if mild > from {
		return min(math.Ceil(value/unit)*unit, mild)
	}
	return max(math.Floor(value/unit)*unit, mild)
}

// changesTo describes the settings as changed bounds have them.
func changesTo(b Bounds, settings []setting) []Change {
	var changes []Change
	for _, s := range settings {
		if s.Bound != "" {
			s.Needed = Limit{Bound: s.Bound, Value: b.Get(s.Bound)}.Phrase()
		}
		changes = append(changes, s.Change)
	}
	return changes
}
