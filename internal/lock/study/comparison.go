package study

import (
	"context"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/lock/bounds"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/reports"
)

// ComparisonSeeds is the default number of runs of each case.
const ComparisonSeeds = 5

// Comparison injects the same faults into Redis topologies and their usual alternatives, and writes the page. The
// faults run in virtual time. Only the speed is measured on local servers in real time. Every conclusion in the text
// is computed from the runs.
func Comparison(ctx context.Context, w io.Writer, o Options) error {
	o.Gaps, o.Parallel = true, 1 // runs that measure speed would disturb each other
	var cases, fast []Case
	for _, s := range systems() {
		for _, t := range append(faultCases(), guarded, apart, random) {
			if c, _ := s.caseFor(t); c.Scenario != "" {
				cases = append(cases, c)
			}
		}
		c, _ := s.caseFor(speed)
		fast = append(fast, c)
	}
	if o.Planned != nil {
		o.Planned(distinct(cases)*o.Seeds + len(fast)*speedSeeds + len(systems()))
	}
	c := comparison{page: &page{}, seeds: o.Seeds, answers: map[string]*bounds.Result{}, notRun: map[note][]string{}}
	var err error
	o.Planned = nil
	if c.book, err = Gather(ctx, cases, o); err != nil {
		return err
	}
	if err := c.searchBounds(ctx, o.Done); err != nil {
		return err
	}
	o.Seeds = speedSeeds
	if c.quick, err = Gather(ctx, fast, o); err != nil {
		return err
	}
	c.write()
	if _, err := io.WriteString(w, strings.TrimRight(c.page.b.String(), "\n")+"\n"); err != nil {
		return fmt.Errorf("write the page: %w", err)
	}
	return nil
}

func distinct(cases []Case) int {
	seen := map[Case]bool{}
	for _, c := range cases {
		seen[c] = true
	}
	return len(seen)
}

// comparison is the page under construction.
type comparison struct {
	*page
	book, quick Book
	seeds       int
	// answers has the result of each system's search within bounds, by its name.
	answers map[string]*bounds.Result
	// notes explain why faults were not run, in page order.
	notes  []note
	notRun map[note][]string
}

// note is a system and the reason.
type note struct{ system, reason string }

func (c *comparison) write() {
	c.b.WriteString("<!-- Written by holdfast study comparison. Change study/comparison*.go and run it again. -->\n\n")
	c.heading(1, "Redis locks compared with the alternatives")
	c.text("The same bounds and the same faults, for a Redis lock in each of its topologies and for the commonly " +
		"recommended alternatives.")
	c.choices()
	c.withinBounds()
	c.underRandomFaults()
	c.methodSection()
	c.outcomes()
	c.fences()
	c.availability()
	c.speedSection()
	if len(c.notes) > 0 {
		c.heading(2, "Not tested")
		var lines []string
		for _, n := range c.notes {
			lines = append(lines, fmt.Sprintf("%s, %s: %s.", n.system, strings.Join(c.notRun[n], ", "), n.reason))
		}
		c.list(lines...)
	}
	c.reproductionSection()
}

// choices writes the recommendations, derived only from the runs.
func (c *comparison) choices() {
	c.heading(2, "For your case, choose ...")
	var sound, steady, quick []string
	var lates, of int
	for _, s := range systems() {
		if c.hits(s, guarded, LostUpdate) == 0 && c.evidence(s, guarded) != nil && len(c.faultsWithHits(s, FenceBack, c.allFaults())) == 0 {
			sound = append(sound, s.Name)
		}
		if c.survivesServerFaults(s) {
			steady = append(steady, s.Name)
		}
		if e := c.speedOf(s); e != nil && e.Quantile(0.5) <= quickEnough*c.quickest() {
			quick = append(quick, s.Name)
		}
		if c.evidence(s, faultCases()[1]) != nil {
			of++
			lates += min(1, c.hits(s, faultCases()[1], LostUpdate))
		}
	}
	c.table([]string{"if ...", "choose", "evidence from the runs"}, [][]string{
		{"two simultaneous holders only waste work", listed(quick), fmt.Sprintf("an acquire takes at most %d times as long as with the fastest system", quickEnough)},
		{
			"they cause damage, and the resource can reject stale fencing tokens",
			listed(sound),
			"no fenced write was lost, and no token repeated or decreased under the faults that " +
				"[could be injected](#not-tested)",
		},
		{
			"they cause damage, and the resource cannot check tokens",
			listed(steady) + ", and keep the holder's work and pauses shorter than its lease",
			"of the server faults that [could be injected](#not-tested), none led to two holders, " +
				"and the runs with random faults were linearizable",
		},
	})
	c.text(fmt.Sprintf("The last option is the weakest: a delayed write caused a lost write with %d of %d systems, and no lock can prevent that.", lates, of))
}

func (c *comparison) survivesServerFaults(s system) bool {
	e := c.evidence(s, random)
	if e == nil || c.evidence(s, serverFaults()[0]) == nil {
		return false
	}
	return len(c.faultsWithHits(s, TwoHolders, serverFaults())) == 0 && summarize(e).Linearizable() == "yes"
}

// quickEnough is the slowdown, relative to the fastest system, that still counts as fast.
const quickEnough = 3

// quickest returns the lowest median acquire latency of any system.
func (c *comparison) quickest() time.Duration {
	shortest := time.Duration(math.MaxInt64 / quickEnough)
	for _, s := range systems() {
		if e := c.speedOf(s); e != nil {
			shortest = min(shortest, e.Quantile(0.5))
		}
	}
	return shortest
}

func (c *comparison) methodSection() {
	c.heading(2, "Method")
	c.text(fmt.Sprintf("The faults run in virtual time, with a TTL of 10 s. Sentinel, Redis Cluster, etcd, ZooKeeper and "+
		"PostgreSQL are [their real servers](../../docs/servers.md), and the other rows use the simulated "+
		"Redis. Each case below was run %s. An outcome seen in every run is still not certain: the 95 percent Wilson "+
		"confidence interval of its rate is %s, and that of an outcome never seen is %s. Each fault is injected at the "+
		"worst moment. **The rates do not estimate how often this happens in production.**",
		times(c.seeds), reports.RateOf(c.seeds, c.seeds).Interval(), reports.RateOf(0, c.seeds).Interval()))
	var items []string
	for _, s := range systems() {
		items = append(items, fmt.Sprintf("**%s** (`%s`): %s.", s.Name, s.Lock, s.About))
	}
	c.list(items...)
	items = nil
	for _, t := range append(faultCases(), apart) {
		items = append(items, fmt.Sprintf("**%s** (%s): %s.", t.Name, scenarioLink(t.Scenario), t.About))
	}
	c.list(items...)
}

func times(n int) string {
	if n == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", n)
}

func listed(words []string) string {
	if len(words) == 0 {
		return "none of these"
	}
	return strings.Join(words, ", ")
}

// allFaults returns the faults under which fencing tokens are checked.
func (c *comparison) allFaults() []faultCase { return append(faultCases(), guarded, apart) }

// hits returns the number of a system's runs under a fault in which q was true.
func (c *comparison) hits(s system, t faultCase, q Question) int {
	if e := c.evidence(s, t); e != nil {
		return e.Ask(q).Hits
	}
	return 0
}

// faultsWithHits returns the names of the faults under which q was true at least once.
func (c *comparison) faultsWithHits(s system, q Question, ts []faultCase) []string {
	var out []string
	for _, t := range ts {
		if c.hits(s, t, q) > 0 {
			out = append(out, t.Name)
		}
	}
	return out
}

// evidence returns the runs of a system under a fault, or nil if there are none.
func (c *comparison) evidence(s system, t faultCase) *Evidence {
	key, _ := s.caseFor(t)
	if key.Scenario == "" {
		return nil
	}
	if e := c.book[key]; e != nil && len(e.Runs) > 0 {
		return e
	}
	return nil
}

// absenceReason returns why there is no evidence.
func (c *comparison) absenceReason(s system, t faultCase) string {
	key, reason := s.caseFor(t)
	if e := c.book[key]; reason == "" && e != nil {
		reason = e.Absent
	}
	return reason
}

// cell returns the table cell for a system under a fault, and adds a note if it was not run.
func (c *comparison) cell(s system, t faultCase, show func(*Evidence) string) string {
	if e := c.evidence(s, t); e != nil {
		return show(e)
	}
	c.addNote(s, t.Name, c.absenceReason(s, t))
	return "-"
}

// addNote records why a system was not tested in some way.
func (c *comparison) addNote(s system, test, reason string) {
	n := note{s.Name, reason}
	if !slices.Contains(c.notRun[n], test) {
		if c.notRun[n] == nil {
			c.notes = append(c.notes, n)
		}
		c.notRun[n] = append(c.notRun[n], test)
	}
}

func (c *comparison) outcomes() {
	c.heading(2, "What breaks")
	c.text("**Two holders**: two clients believed at the same time that they held the lock. **Lost write**: an update was lost on a resource that accepts every write.")
	head := []string{"system"}
	for _, t := range faultCases() {
		head = append(head, t.Name)
	}
	var rows [][]string
	for _, s := range systems() {
		row := []string{s.Name}
		for _, t := range faultCases() {
			row = append(row, c.cell(s, t, outcome))
		}
		rows = append(rows, row)
	}
	c.table(head, rows)
}

// outcome describes what went wrong, with the count if it did not happen in every run.
func outcome(e *Evidence) string {
	var parts []string
	two, lost := e.Ask(TwoHolders), e.Ask(LostUpdate)
	for _, x := range []struct {
		answer Answer
		words  string
	}{{two, "two holders"}, {lost, "lost write"}} {
		switch x.answer.Share() {
		case Always:
			parts = append(parts, "**"+x.words+"**")
		case Sometimes:
			parts = append(parts, fmt.Sprintf("**%s** in %d of %d", x.words, x.answer.Hits, x.answer.Of))
		}
	}
	switch {
	case len(parts) > 0:
		return strings.Join(parts, ", ")
	case two.Of == 0:
		return "inconclusive"
	case two.Silent > 0:
		return fmt.Sprintf("holds in %d, %d inconclusive", two.Of, two.Silent)
	}
	return "holds"
}

func (c *comparison) fences() {
	c.heading(2, "What fencing tokens prevent")
	c.text("The same pause is run twice: with a resource that accepts every write, and with one that rejects stale fencing tokens. " +
		"Tokens that repeat or decrease give no protection; the last column lists the faults under which that happened.")
	var rows [][]string
	for _, s := range systems() {
		lost := func(e *Evidence) string {
			a := e.Ask(LostUpdate)
			if a.Of == 0 {
				return "inconclusive"
			}
			return fmt.Sprintf("%d of %d", a.Hits, a.Of)
		}
		wrong := func(*Evidence) string { return listed(c.faultsWithHits(s, FenceBack, c.allFaults())) }
		rows = append(rows, []string{s.Name, c.cell(s, faultCases()[0], lost), c.cell(s, guarded, lost), c.cell(s, guarded, wrong)})
	}
	c.table([]string{"system", "runs with a lost write, plain", "guarded", "tokens repeated or decreased under"}, rows)
}

// availability writes the table of the longest times without a grant.
func (c *comparison) availability() {
	c.heading(2, "How long the lock is unavailable")
	c.text("The longest time between two grants, in seconds (median of the runs). A fault that leaves a lease " +
		"unreleased costs at least about one TTL, because that lease must expire first.")
	columns := []faultCase{faultCases()[3], faultCases()[4], faultCases()[2]}
	head := []string{"system"}
	for _, t := range columns {
		head = append(head, t.Name)
	}
	var rows [][]string
	for _, s := range systems() {
		row := []string{s.Name}
		for _, t := range columns {
			row = append(row, c.cell(s, t, func(e *Evidence) string {
				return fmt.Sprintf("%.1f s", e.LongestGap()*float64(e.Runs[0].TTLNanos)/float64(time.Second))
			}))
		}
		rows = append(rows, row)
	}
	c.table(head, rows)
}

func (c *comparison) speedSection() {
	c.heading(2, "Speed without faults")
	c.text("A single client acquires, reads, writes and releases as fast as it can, in real time and through a proxy. " +
		"The systems are measured one after another on the same machine. The proxy and the recording add the same " +
		"overhead to each, so use the figures to compare rows, not for capacity planning.")
	var rows [][]string
	for _, s := range systems() {
		e := c.speedOf(s)
		if e == nil {
			key, _ := s.caseFor(speed)
			c.addNote(s, speed.Name, c.quick[key].Absent)
			rows = append(rows, []string{s.Name, "-", "-", "-"})
			continue
		}
		rows = append(rows, []string{
			s.Name, millis(e.Quantile(0.5)), millis(e.Quantile(0.99)),
			fmt.Sprintf("%.0f", e.GrantsPerTTL()/speedTTL.Seconds()),
		})
	}
	c.table([]string{"system", "acquire, median", "acquire, 99 of 100 within", "locks per second"}, rows)
}

// speedOf returns a system's speed runs, or nil if there are none.
func (c *comparison) speedOf(s system) *Evidence {
	key, _ := s.caseFor(speed)
	if e := c.quick[key]; e != nil && len(e.Runs) > 0 {
		return e
	}
	return nil
}

func millis(d time.Duration) string { return fmt.Sprintf("%.2f ms", float64(d.Microseconds())/1000) }

// reproduceSection writes the commands that reproduce the page.
func (c *comparison) reproductionSection() {
	c.heading(2, "Reproducing the results")
	c.block("sh", fmt.Sprintf("holdfast study comparison --seeds %d --out tests/studies/comparison.md", c.seeds))
	key, _ := systems()[1].caseFor(faultCases()[0])
	c.text("A single run with its timeline, and the first two questions for one system:")
	c.block("sh", runs.Repeat(key.Job(1)),
		"(holdfast explore --print-bounds; echo 'resource: guarded') > bounds.yaml",
		"holdfast explore etcd --within bounds.yaml --faults 2 --quick",
		"holdfast run random-faults --lock etcd")
}
