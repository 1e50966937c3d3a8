package reports

import (
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/judge"
)

// Guarantee is a property that a lock's author documents, with the scenarios that test it.
type Guarantee struct {
	Lock string `json:"lock"`
	// Property is what is guaranteed: "tolerance of GC pauses".
	Property string `json:"claim"`
	// Promise is the author's own wording, such as "high", "no" or "with Lua".
	Promise string `json:"promise"`
	// Scenarios test the guarantee. Any one of them can refute it.
	Scenarios []string `json:"scenarios"`
}

// The results of testing a guarantee.
const (
	Refuted   = "refuted"    // promised, and a scenario broke it
	Confirmed = "confirmed"  // a weakness was admitted, and a scenario showed it
	Held      = "held"       // every scenario that ran passed
	NotTested = "not tested" // no scenario ran to a verdict
)

// Measured is a guarantee with its test result.
type Measured struct {
	Guarantee
	// Truth is refuted, confirmed, held or not tested.
	Truth string `json:"truth"`
	// Finding describes the result, such as "refuted by kleppmann-gc-pause (overrun)".
	Finding string `json:"finding"`
}

// admitted lists the first words of promises that admit a weakness. A violation confirms such a
// promise instead of refuting it.
var admitted = []string{"no", "none", "not", "never", "low", "poor", "optional"}

// admits reports whether the promise admits a weakness.
func (c Guarantee) admits() bool {
	words := strings.FieldsFunc(strings.ToLower(c.Promise), func(r rune) bool { return r < 'a' || r > 'z' })
	return len(words) > 0 && slices.Contains(admitted, words[0])
}

// measure tests a guarantee against the runs. Any violation in one of its scenarios counts, even an
// expected one.
func measure(c Guarantee, runs []judge.Run) Measured {
	var bad, good, open []string
	for _, name := range c.Scenarios {
		of := slices.DeleteFunc(slices.Clone(runs), func(r judge.Run) bool { return r.Scenario != name || r.Lock != c.Lock })
		worst := worstOf(of)
		switch {
		case worst == nil || worst.Verdict == checker.Unknown || worst.Verdict == checker.Error || holdersAbandoned(*worst):
			open = append(open, name)
		case worst.Verdict == checker.Violation:
			bad = append(bad, fmt.Sprintf("%s (%s)", name, outcomeOf(*worst)))
		default:
			good = append(good, name)
		}
	}
	m := Measured{Guarantee: c, Truth: NotTested}
	if m.Scenarios == nil {
		m.Scenarios = []string{}
	}
	switch {
	case len(bad) > 0 && c.admits():
		m.Truth, m.Finding = Confirmed, "documented weakness, confirmed by "+strings.Join(bad, ", ")
	case len(bad) > 0:
		m.Truth, m.Finding = Refuted, "refuted by "+strings.Join(bad, ", ")
	case len(good) > 0:
		m.Truth, m.Finding = Held, "held in "+strings.Join(good, ", ")
		if len(open) > 0 {
			m.Finding += "; not tested in " + strings.Join(open, ", ")
		}
	case len(open) > 0:
		m.Finding = "not tested (no verdict from " + strings.Join(open, ", ") + ")"
	default:
		m.Finding = "not tested"
	}
	return m
}

// holdersAbandoned reports whether every holder in a run gave up before writing because its lease
// had ended. Such a run neither refutes nor supports a guarantee: it is how a lock without renewal
// passes slow-work.
func holdersAbandoned(r judge.Run) bool {
	return slices.ContainsFunc(r.Checks, func(c checker.Result) bool { return c.Figures[checker.GaveUp] > 0 })
}
