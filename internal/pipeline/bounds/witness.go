package bounds

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/text"
	"github.com/holdfast-io/holdfast/scenarios"
)

// portableAbilities are the abilities that a search uses and real servers have.
var portableAbilities = []cluster.Ability{
	cluster.CanPauseClient, cluster.CanCut, cluster.CanDelay, cluster.CanJumpClock, cluster.CanRateClock,
	cluster.CanKill, cluster.CanRestartKept, cluster.CanPromote,
}

// witness describes a harmful run. It prefers a scenario that real servers can run, with a rival that
// keeps asking, because real time does not repeat to the millisecond.
func (s *Search) witness(ctx context.Context, found *evidence, harm Harm) (*Witness, error) {
	sc := found.script
	for _, portable := range []bool{true, false} {
		robust := found.script
		robust.portable, robust.polls = portable, true
		if s.observe(ctx, robust).harms[harm] != "" {
			sc = robust
			break
		}
	}
	shown := s.observe(ctx, sc) // it has been run
	w := &Witness{
		Faults: []Fault{}, Steps: []string{}, Setup: sc.describeSetup(),
		Outcome: describeOutcome(shown.timeline, harm), Summary: shown.harms[harm],
	}
	for _, f := range sc.faults {
		w.Faults, w.Steps = append(w.Faults, f.fault), append(w.Steps, sc.describe(f))
	}
	scenario := sc.scenario(s.lock.Job.Lock)
	scenario.Name = string(harm)
	scenario.About = capitalize(strings.Join(append([]string{w.Setup}, w.Steps...), "; ")) + "."
	w.Portable = len(scenario.Nemesis.Missing(portableAbilities)) == 0
	body, err := encodeCompactly(scenario)
	if err != nil {
		return nil, fmt.Errorf("the scenario of a harmful run cannot be written: %w", err)
	}
	w.Scenario = fmt.Sprintf("# Run with --ttl %v --seed %d. The holder is %s, and its rival %s.\n%s",
		sc.bounds.TTL, s.lock.Job.Seed, holder, sc.rivalName(), body)
	return w, nil
}

// describeOutcome returns the times that decide a harm, counted from the holder's request.
func describeOutcome(t *timeline, harm Harm) string {
	since := func(at time.Duration) string { return text.Duration(max(at-t.asked, 0).Round(grain)) }
	end := "believes that it has the lock until " + since(t.believed)
	if harm == LostUpdate {
		end = "writes at " + since(t.wrote)
	}
	return fmt.Sprintf("the holder asks at 0s and %s; a rival gets the lock at %s", end, since(t.rivalGranted))
}

// unusedKeys are the keys of a workload that have no effect in the scenarios of a search.
var unusedKeys = []any{"kind", "read-share", "patience", "extend", "stagger"}

// encodeCompactly returns a scenario file with one line for each client and each step.
func encodeCompactly(s *scenarios.Scenario) (string, error) {
	verbose, err := scenarios.Encode(s)
	if err != nil {
		return "", err
	}
	var doc yaml.MapSlice
	if err := yaml.UnmarshalWithOptions(verbose, &doc, yaml.UseOrderedMap()); err != nil {
		return "", err
	}
	var w compactWriter
	w.writeMap("", doc)
	return w.String(), w.err
}

type compactWriter struct {
	strings.Builder
	err error
}

func (w *compactWriter) writeMap(indent string, items yaml.MapSlice) {
	for _, item := range items {
		nested, isMap := item.Value.(yaml.MapSlice)
		switch {
		case slices.Contains(unusedKeys, item.Key):
		case isMap && (item.Key == "workload" || item.Key == "clients"):
			fmt.Fprintf(w, "%s%s:\n", indent, item.Key)
			w.writeMap(indent+"  ", nested)
		case item.Key == "nemesis":
			fmt.Fprintln(w, "nemesis:")
			steps, _ := item.Value.([]any)
			for _, step := range steps {
				w.writeLine("  - ", step)
			}
		default:
			w.writeLine(fmt.Sprintf("%s%s: ", indent, item.Key), item.Value)
		}
	}
}

func (w *compactWriter) writeLine(prefix string, value any) {
	line, err := yaml.MarshalWithOptions(value, yaml.Flow(true))
	if err != nil {
		w.err = err
	}
	w.WriteString(prefix + string(line))
}
