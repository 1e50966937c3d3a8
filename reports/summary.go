package reports

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/text"
)

// group is the runs of one scenario and lock.
type group struct {
	name string
	runs []Run
}

// grouped gathers runs by scenario, lock and, where there are several, world,
// in the order in which they appear.
func grouped(runs []Run) []*group {
	worlds := map[string]bool{}
	for _, r := range runs {
		worlds[r.World] = true
	}
	byName := map[string]*group{}
	var out []*group
	for _, r := range runs {
		name := r.Scenario + " / " + r.Lock
		if len(worlds) > 1 {
			name += " on " + r.World
		}
		g := byName[name]
		if g == nil {
			g = &group{name: name}
			byName[name] = g
			out = append(out, g)
		}
		g.runs = append(g.runs, r)
	}
	return out
}

// Summary prints many runs: a line of counts for each scenario and lock, each unexpected run with its
// replay command, and the totals.
func Summary(w io.Writer, runs []Run, opt TextOptions) error {
	p := newPage(opt)
	for _, g := range grouped(runs) {
		colour := green
		if slices.ContainsFunc(g.runs, func(r Run) bool { return Stand(r) != AsExpected }) {
			colour = red
		}
		line := Printable(g.name+": "+g.counts()) + ", " + p.paint(colour, g.standing())
		if worst := worstSeverity(g.runs...); worst != "" {
			line += "; severity: " + Printable(string(worst))
		}
		p.add(line)
	}
	for _, r := range worstFirst(runs) {
		s := Stand(r)
		if s == AsExpected {
			break
		}
		word, detail := headline(r)
		p.add("", p.paint(bold+";"+red, s.String())+"  "+Printable(fmt.Sprintf("%s / %s seed %d: %s %s", r.Scenario, r.Lock, r.Seed, word, detail)))
		for _, g := range mismatchReasons(r) {
			p.addWrapped("  - ", g)
		}
		if first := firstSentence(r); len(Violated(r.Checks)) > 0 {
			p.addWrapped("  ", first)
		}
		p.add("  repeat: " + Printable(repeatOf(r)))
	}
	p.add("", tally(runs))
	return p.flush(w)
}

// worstFirst sorts unexpected verdicts before failed runs, and those before inconclusive ones.
func worstFirst(runs []Run) []Run {
	sorted := slices.Clone(runs)
	slices.SortStableFunc(sorted, func(a, b Run) int { return cmp.Compare(Stand(b), Stand(a)) })
	return sorted
}

// counts returns, for example, "18 of 20 overrun, 2 of 20 pass", most frequent first.
func (g *group) counts() string {
	count := map[string]int{}
	var words []string
	for _, r := range g.runs {
		o := outcomeOf(r)
		if count[o] == 0 {
			words = append(words, o)
		}
		count[o]++
	}
	slices.SortStableFunc(words, func(a, b string) int { return cmp.Compare(count[b], count[a]) })
	for i, o := range words {
		words[i] = fmt.Sprintf("%d of %d %s", count[o], len(g.runs), o)
	}
	return strings.Join(words, ", ")
}

// standing returns "all as expected", or the counts of the other runs.
func (g *group) standing() string {
	n := count(g.runs)
	if n[AsExpected] == len(g.runs) {
		return "all as expected"
	}
	var parts []string
	for _, s := range []Standing{Surprise, Failed, Undecided} {
		if n[s] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n[s], strings.ToLower(s.String())))
		}
	}
	return strings.Join(parts, ", ")
}

// outcomeOf returns the run's outcome, deriving it from the checks if it is not set.
func outcomeOf(r Run) string {
	if r.Outcome != "" {
		return r.Outcome
	}
	return Outcome(r.Checks, r.Verdict)
}

func count(runs []Run) map[Standing]int {
	n := map[Standing]int{}
	for _, r := range runs {
		n[Stand(r)]++
	}
	return n
}

// tally returns the last line of a report: the number of runs by standing.
func tally(runs []Run) string {
	n := count(runs)
	return fmt.Sprintf("%s: %d as expected, %d not as expected, %d unknown, %s",
		text.Count(len(runs), "run"), n[AsExpected], n[Surprise], n[Undecided], text.Count(n[Failed], "error"))
}
