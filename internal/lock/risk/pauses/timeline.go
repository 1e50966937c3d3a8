package pauses

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"slices"
)

// A point is a moment at which a process is known to have been logging.
type point struct {
	// uptime is seconds since the process started, and wall is seconds on a clock that
	// survives restarts. Either may be unknown.
	uptime, wall float64
	// cycle is the number of the garbage collection (in OpenJ9, of the element) plus one,
	// or 0 if the line has none.
	cycle int32
	// id is a process or thread ID, or 0.
	id int32
	// start marks the first line of a process.
	start bool
}

func byUptime(p point) float64 { return p.uptime }
func byWall(p point) float64   { return p.wall }

// A timeline holds the points of one labeled source in file order. They may still come
// from several processes, one after another or interleaved.
type timeline struct {
	points []point
	// consecutive is set if every line of a process has the next cycle number.
	consecutive bool
	// ownWall is set if the process wrote the wall times, so they advance with its uptime.
	ownWall bool
	// pids is set once the IDs are known to be process IDs.
	pids bool
}

// coverage is the time that a timeline covers.
type coverage struct {
	seconds         float64
	processes, gaps int
}

func (c *coverage) add(d coverage) {
	c.seconds, c.processes, c.gaps = c.seconds+d.seconds, c.processes+d.processes, c.gaps+d.gaps
}

const (
	// jitter is how many seconds the threads of one process may log out of order.
	jitter = 1.0
	// startup is the uptime below which a line may be the first of its process.
	startup = 60.0
	// drift is how many seconds uptime and wall time may diverge within one process.
	drift = 60.0
)

var errInterleaved = errors.New("its uptimes jump back and forth, as if lines of several processes were mixed without labels (use one file per process, or kubectl logs --prefix)")

func (t *timeline) add(p point) {
	if !known(p.uptime) && !known(p.wall) {
		return
	}
	// A verbose log has dozens of lines per collection. The first and the last suffice.
	if n := len(t.points); n >= 2 && p.cycle > 0 && !p.start && !t.consecutive {
		a, b := t.points[n-2], t.points[n-1]
		if a.cycle == p.cycle && b.cycle == p.cycle && b.id == p.id && a.uptime <= b.uptime && b.uptime <= p.uptime && p.uptime-a.uptime < jitter {
			t.points[n-1] = p
			return
		}
	}
	t.points = append(t.points, p)
}

// covered sums the time from the first to the last line of each process. Uptime is
// preferred to wall time, which keeps running while a process is down.
func (t *timeline) covered() (coverage, error) {
	if t.pids {
		return t.coveredByID()
	}
	points := slices.DeleteFunc(slices.Clone(t.points), func(p point) bool { return !known(p.uptime) })
	if len(points) == 0 {
		return coveredByWall(slices.Clone(t.points)), nil
	}
	if slices.IsSortedFunc(points, func(a, b point) int { return cmp.Compare(b.uptime, a.uptime) }) && len(points) > 2 && !points[0].start {
		slices.Reverse(points) // an export with the newest line first
	}
	if runs := t.split(points); t.sequential(runs, len(points)) {
		return sum(runs, byUptime), nil
	}
	if slices.ContainsFunc(points, func(p point) bool { return p.id != points[0].id }) {
		return t.coveredByID()
	}
	if t.consecutive {
		if runs := groupByCycle(points); len(runs) <= len(points)/2 {
			return sum(runs, byUptime), nil
		}
	}
	if !slices.ContainsFunc(points, func(p point) bool { return !known(p.wall) }) {
		return sum(groupByStartTime(points), byUptime), nil
	}
	return coverage{}, errInterleaved
}

func (t *timeline) coveredByID() (coverage, error) {
	byID := map[int32][]point{}
	for _, p := range t.points {
		byID[p.id] = append(byID[p.id], p)
	}
	var all coverage
	for _, id := range slices.Sorted(maps.Keys(byID)) {
		c, err := (&timeline{points: byID[id], ownWall: t.ownWall}).covered()
		if err != nil {
			return all, err
		}
		all.add(c)
	}
	return all, nil
}

// coveredByWall is the latest time minus the earliest, without the time before a restart.
func coveredByWall(points []point) coverage {
	sortBy(points, byWall)
	moveStartsBack(points)
	return sum(cut(points, func(_, p point) bool { return p.start }), byWall)
}

// split cuts the points wherever the next cannot come from the same process.
func (t *timeline) split(points []point) [][]point {
	return cut(points, func(prev, p point) bool {
		return p.uptime < prev.uptime-jitter || p.start && p.uptime < prev.uptime ||
			t.consecutive && p.cycle <= prev.cycle ||
			t.ownWall && math.Abs(startTime(p)-startTime(prev)) > drift
	})
}

// sequential reports whether the runs are restarts, or rotated files in any order.
// Interleaved processes instead leave runs that begin in the middle of another:
//
//	restart       0 ... 3600 | 0 ... 1800
//	rotation      1800 ... 3600 | 0 ... 1799
//	interleaved   0, 86400 | 1200, 87600 | 2400, 88800
func (t *timeline) sequential(runs [][]point, points int) bool {
	order := make([]int, len(runs))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(runs[a][0].uptime, runs[b][0].uptime) })
	end := func(i int) float64 { return runs[i][len(runs[i])-1].uptime }
	overlaps, furthest := make([]bool, len(runs)), order[0]
	for _, i := range order[1:] {
		if runs[i][0].uptime < end(furthest)-jitter || t.consecutive && runs[i][0].uptime <= end(furthest) {
			overlaps[i], overlaps[furthest] = true, true
		}
		if end(i) > end(furthest) {
			furthest = i
		}
	}
	unmarked := 0
	for i := 1; i < len(runs); i++ {
		switch first := runs[i][0]; {
		case first.start, first.cycle == 1:
		case t.ownWall && len(runs) > points/2: // every line disagrees with the one before
			return false
		case !overlaps[i]:
		case first.uptime > startup, t.consecutive:
			return false
		default:
			unmarked++
		}
	}
	// Restarts without a first line to prove them are believed while they are rare.
	const linesPerRestart = 20
	return unmarked <= max(1, points/linesPerRestart)
}

// groupByCycle separates processes by chaining consecutive cycle numbers. Where two
// chains could take a point, the choice does not change the sum of their lengths.
func groupByCycle(points []point) [][]point {
	sortBy(points, byUptime)
	var runs [][]point
	waiting := map[int32][]int{} // runs by the cycle that continues them
	for _, p := range points {
		i := len(runs)
		if w := waiting[p.cycle]; len(w) > 0 {
			i, waiting[p.cycle] = w[0], w[1:]
			if len(w) == 1 {
				delete(waiting, p.cycle)
			}
		} else {
			runs = append(runs, nil)
		}
		runs[i] = append(runs[i], p)
		waiting[p.cycle+1] = append(waiting[p.cycle+1], i)
	}
	return runs
}

func startTime(p point) float64 { return p.wall - p.uptime }

// groupByStartTime separates processes by when they started. Those that started together
// count as one, which understates the time covered.
func groupByStartTime(points []point) [][]point {
	sortBy(points, startTime)
	runs := cut(points, func(prev, p point) bool { return startTime(p)-startTime(prev) > drift })
	for _, run := range runs {
		sortBy(run, byUptime)
	}
	return runs
}

func sortBy(points []point, key func(point) float64) {
	slices.SortStableFunc(points, func(a, b point) int { return cmp.Compare(key(a), key(b)) })
}

// cut splits points between each pair for which apart reports true.
func cut(points []point, apart func(prev, p point) bool) [][]point {
	var runs [][]point
	for from, i := 0, 1; i <= len(points); i++ {
		if i == len(points) || apart(points[i-1], points[i]) {
			runs, from = append(runs, points[from:i]), i
		}
	}
	return runs
}

// sum adds up the runs, each of which is in time order, without the time before a restart.
func sum(runs [][]point, at func(point) float64) coverage {
	var c coverage
	for _, run := range runs {
		for _, life := range cutAtRestarts(run, at) {
			missing, gaps := missingTime(life, at)
			c.add(coverage{seconds: max(0, at(life[len(life)-1])-at(life[0])-missing), processes: 1, gaps: gaps})
		}
	}
	return c
}

// missingTime returns the time in which a log that otherwise has every collection skips
// many, as when a rotated file is lost. A log that was filtered down to its long pauses
// skips collections throughout and misses nothing.
func missingTime(run []point, at func(point) float64) (seconds float64, gaps int) {
	const manyCycles = 20
	var highest int32
	steps, small, widest := 0, 0, 0.0
	for i, p := range run {
		if i > 0 {
			widest = max(widest, at(p)-at(run[i-1]))
		}
		if p.cycle <= highest {
			continue
		}
		if step := p.cycle - highest; highest > 0 {
			steps++
			if step <= 2 {
				small++
			} else if step > manyCycles {
				seconds, gaps = seconds+widest, gaps+1
			}
		}
		highest, widest = p.cycle, 0
	}
	if 4*small < 3*steps {
		return 0, 0
	}
	return seconds, gaps
}

// cycleOf converts a collection number for [point.cycle].
func cycleOf(number string) int32 {
	if n := decimal(number); n >= 0 && n < math.MaxInt32-1 {
		return int32(n) + 1
	}
	return 0
}
