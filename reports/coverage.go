package reports

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/internal/text"
)

// coverage returns what the passing search of an application has tested, or "".
func (g *Gate) coverage() string {
	c := g.report().Coverage()
	if c == nil || g.ExitCode != ExitExpected {
		return ""
	}
	parts := []string{text.Count(c.Workers, "worker")}
	if struck := c.Struck(); struck > 0 {
		var faults []string
		for _, name := range slices.Sorted(maps.Keys(c.Faults)) {
			faults = append(faults, fmt.Sprintf("%s %d", clip(name), c.Faults[name]))
		}
		parts = append(parts, fmt.Sprintf("%s at %s, one per run: %s", text.Count(struck, "fault"), text.Count(c.Requests, "request"), strings.Join(faults, ", ")))
	} else if c.Pairs == 0 {
		parts[0] += " without a fault"
	}
	if c.Pairs > 0 {
		parts = append(parts, text.Count(c.Pairs, "run")+" with two faults")
	}
	if c.Missed > 0 {
		parts = append(parts, fmt.Sprintf("%d more could not be injected", c.Missed))
	}
	if c.Expiries > 0 {
		parts = append(parts, text.Count(c.Expiries, "order")+" of an old and a new holder")
	}
	if c.Orders != nil {
		parts = append(parts, orderCoverage(c.Orders))
	}
	return strings.Join(parts, "; ")
}

// lockKeys returns which keys of an application were taken for locks, or "".
func (g *Gate) lockKeys() string {
	const maxKeys = 6
	list := func(keys []string) string {
		if len(keys) > maxKeys {
			return fmt.Sprintf("%s and %d more", clip(strings.Join(keys[:maxKeys], ", ")), len(keys)-maxKeys)
		}
		return clip(strings.Join(keys, ", "))
	}
	switch c := g.report().Coverage(); {
	case c == nil:
		return ""
	case len(c.OtherKeys) == 0:
		return list(c.Locks)
	default:
		return list(c.Locks) + "; not " + list(c.OtherKeys)
	}
}

func orderCoverage(o *judge.Orders) string {
	if o.All > 0 && o.Runs == 1 {
		return "1 run covers all orders of requests"
	}
	if o.All > 0 {
		return fmt.Sprintf("%d runs cover all %s orders of requests", o.Runs, roundCount(o.All))
	}
	phrase := text.Count(o.Runs, "order") + " of requests"
	if o.Conflicts {
		phrase += " with each kind of conflict reversed"
	}
	if o.Gap == "" {
		return phrase + ", not all: that needs a higher limit for orders"
	}
	return phrase + ", not all: " + clip(o.Gap)
}

// roundCount returns a count such as "5700", "4.6 million" or "3e+21".
func roundCount(n float64) string {
	for i, unit := range []string{"million", "billion", "trillion"} {
		if scaled := n / math.Pow(1000, float64(i+2)); scaled >= 1 && scaled < 1000 {
			return strings.TrimSuffix(fmt.Sprintf("%.1f", scaled), ".0") + " " + unit
		}
	}
	if n < 1e6 {
		return fmt.Sprintf("%.0f", n)
	}
	return fmt.Sprintf("%.0e", n)
}
