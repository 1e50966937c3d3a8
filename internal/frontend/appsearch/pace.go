package appsearch

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/backend"
	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/wire"
	"github.com/holdfast-io/holdfast/internal/text"
)

// pace is what is known about the speed of a search.
type pace struct {
	options   options.Options
	shards    int
	copiesOff bool

	// runs have ended. expected includes them, and is 0 until the search has planned its faults.
	runs, expected int
	// fresh has the runs in which all programs have started afresh, and copied has the others.
	fresh, copied cost
	// uncopied is true if a run has started afresh although it was allowed to use copies.
	uncopied bool
	// obstacles are the reasons for slow runs that the runner has reported.
	obstacles []string
	// inProcess is true if the workers are Go functions, and endless if they never end.
	inProcess, endless bool
	// sharesFiles is true if runs are sequential in any case, because they write the same files.
	sharesFiles bool
}

// timing is the real time of a run with some workers.
type timing struct {
	elapsed time.Duration
	workers int
}

// perWorker makes runs comparable. The only fresh run of a search may have a single worker.
func (t timing) perWorker() time.Duration { return t.elapsed / time.Duration(max(t.workers, 1)) }

// cost has the timings of some runs.
type cost []timing

// median ignores the few runs that also start an original.
func (c cost) median() timing {
	byTime := func(a, b timing) int { return cmp.Compare(a.elapsed, b.elapsed) }
	return slices.SortedFunc(slices.Values(c), byTime)[(len(c)-1)/2]
}

// The occasions for an explanation.
const (
	isSlow       = "this search is slow"
	isOverBudget = "the budget is spent"
)

// describe explains the pace of a search that has run for some time, with a line for each topic.
func (p *pace) describe(occasion string, spent time.Duration) string {
	lines := []string{
		fmt.Sprintf("%s: %s in %s", occasion, text.Count(p.runs, "run"), round(spent)),
		"cost:   " + p.describeCost(),
		"left:   " + p.describeRest(spent),
	}
	if p.runs == 0 && occasion == isSlow { // no option shortens the first run
		return strings.Join(lines, "\n  ")
	}
	for _, line := range p.describeCopies() {
		lines = append(lines, "copies: "+line)
	}
	for _, line := range p.remedies(occasion) {
		lines = append(lines, "try:    "+line)
	}
	return strings.Join(lines, "\n  ")
}

// round keeps two or three digits of a duration.
func round(d time.Duration) time.Duration {
	switch {
	case d >= 10*time.Second:
		return d.Round(time.Second)
	case d >= time.Second:
		return d.Round(100 * time.Millisecond)
	}
	return d.Round(time.Millisecond)
}

func (p *pace) describeCost() string {
	switch {
	case len(p.fresh) == 0:
		return "unknown, because no run has ended; the first one includes any build, as by go run"
	case len(p.copied) == 0:
		return fmt.Sprintf("a run takes %s", round(p.fresh.median().elapsed))
	}
	copied, fresh := p.copied.median(), p.fresh.median()
	both := fmt.Sprintf("a run takes %s with copies, and %s from a fresh start",
		round(copied.elapsed), round(fresh.elapsed))
	if fresh.workers < copied.workers {
		return fmt.Sprintf("%s with only %d of its %d workers", both, fresh.workers, copied.workers)
	}
	return both
}

// describeRest estimates from the rate so far, which includes parallel runs and the comparisons of copies.
func (p *pace) describeRest(spent time.Duration) string {
	const further = "the runs that follow from their results, such as takeovers and orders"
	left := p.expected - p.runs
	switch {
	case p.expected == 0 || p.runs == 0:
		return "unknown until the runs without faults have ended; a pass usually takes 100 runs or more"
	case left <= 0:
		return "the planned faults have run, but not all of " + further
	}
	each := spent / time.Duration(p.runs)
	if len(p.copied) > 0 { // the fresh starts of the calibration do not recur
		each = min(each, p.copied.median().elapsed)
	}
	rest := each * time.Duration(left)
	return fmt.Sprintf("about %s, or %s at this rate, and then %s", text.Count(left, "run"), round(rest), further)
}

// describeCopies returns why runs repeat the startup of the workers.
func (p *pace) describeCopies() []string {
	const minSample = 8 // the first runs start the originals
	switch {
	case p.inProcess:
		return nil
	case p.copiesOff:
		return []string{"HOLDFAST_COPIES=off makes every run repeat the program's startup"}
	case len(p.obstacles) > 0:
		return p.obstacles
	case p.uncopied && len(p.copied) == 0:
		return []string{"the workers start afresh in every run, because they cannot be copied or their copies " +
			"behave differently; see docs/explanation/virtual-time.md#copies-of-an-application"}
	case len(p.copied) >= minSample && p.copied.median().perWorker() > p.fresh.median().perWorker()/2:
		return []string{"they save little, because most of a run's work follows the program's first connection, " +
			"as when it polls or loads more code"}
	}
	return nil
}

// remedies returns the options that would shorten this search.
func (p *pace) remedies(occasion string) (all []string) {
	o, name := p.options, options.CommandLine.Name
	if p.inProcess {
		name = options.Go.Name
	}
	add := func(applies bool, option, effect string) {
		if applies {
			all = append(all, name(option)+" "+effect)
		}
	}
	isOther := func(url string) bool {
		server, err := backend.Parse(url)
		return err != nil || !wire.Lookup(server.Protocol).CanClone
	}
	canClone := len(o.Real) > 0 && !slices.ContainsFunc(o.Real, isOther) && !p.inProcess && !p.sharesFiles
	add(occasion == isOverBudget, "budget", "with more time lets the search finish")
	add(canClone && !o.CloneDatabases, "clone-databases", "uses all cores, whereas runs on one database are sequential")
	add(p.endless, "for", "with a shorter time shortens every run")
	add(o.Faults > 1, "faults", "1 leaves out the pairs of faults")
	add(o.Workers > 2, "workers", "2 starts fewer workers in each run, but misses bugs that need three")
	add(!o.First, "first", "stops at the first bug")
	if p.shards <= 1 && !p.inProcess {
		all = append(all, "--shard divides the search among machines")
	}
	return all
}
