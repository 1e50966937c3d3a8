package pauses

import (
	"cmp"
	"math"
	"slices"
)

// longestSilence is how many seconds a collection may go on without logging a line. A
// longer one is taken for a restart, which understates the time covered.
const longestSilence = 600.0

// cutAtRestarts splits points in time order where the collection numbers begin again.
//
// A number that goes back is not enough, because a concurrent collection logs between
// the later ones that it overlaps:
//
//	concurrent   5 6 7 5 8
//	restart      5 6 7 0 1
func cutAtRestarts(points []point, at func(point) float64) [][]point {
	var runs [][]point
	var highest int32
	from, last := 0, 0 // last is the latest point with a number
	for i, p := range points {
		if p.cycle == 0 {
			continue
		}
		if p.cycle <= highest {
			// Lines without a number may belong to either process.
			j := afterWidestGap(points, last, i, at)
			if at(points[j])-at(points[j-1]) > longestSilence || p.cycle != points[last].cycle && countsUpBelow(points[i:], highest) {
				runs, from, highest = append(runs, points[from:j]), j, 0
			}
		}
		highest, last = max(highest, p.cycle), i
	}
	return append(runs, points[from:])
}

// countsUpBelow reports whether the number after the first lies between it and limit.
func countsUpBelow(points []point, limit int32) bool {
	first := points[0].cycle
	i := slices.IndexFunc(points, func(p point) bool { return p.cycle != 0 && p.cycle != first })
	return i >= 0 && points[i].cycle > first && points[i].cycle < limit
}

// afterWidestGap returns the index in (from, to] that follows the longest silence.
func afterWidestGap(points []point, from, to int, at func(point) float64) int {
	widest := to
	for i := from + 1; i < to; i++ {
		if at(points[i])-at(points[i-1]) > at(points[widest])-at(points[widest-1]) {
			widest = i
		}
	}
	return widest
}

// moveStartsBack moves each start mark to the first line of its process, since a JVM may
// log a few lines before it names its collector. The points are in wall time order.
func moveStartsBack(points []point) {
	floor := 0
	for i, p := range points {
		if !p.start {
			continue
		}
		first := i
		for first > floor && points[first-1].cycle == 0 && p.wall-points[first-1].wall <= jitter {
			first--
		}
		points[i].start, points[first].start = false, true
		floor = i + 1
	}
}

// lives numbers the lives of the processes in a table that has uptimes beside its times,
// and returns the life of each row. It also reports whether any process restarted.
func (t *table) lives(seconds []float64, mark int) (life []int, restarted bool) {
	life = make([]int, len(seconds))
	if len(t.uptimes) != len(seconds) {
		return life, false
	}
	order := make([]int, len(seconds))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(seconds[a], seconds[b]) })
	latest := map[int32]int{} // row, by process
	for _, i := range order {
		process, uptime := t.times.cells[i].process, t.uptimes[i].under(mark)
		prev, seen := latest[process]
		if seen {
			life[i] = life[prev]
			step := uptime - t.uptimes[prev].under(mark)
			// Without a unit, the uptimes show only their order.
			if step < -jitter || t.uptime.unit > 0 && math.Abs(seconds[i]-seconds[prev]-step) > drift+t.uptime.unit {
				life[i], restarted = life[i]+1, true
			}
		}
		if known(uptime) {
			latest[process] = i
		}
	}
	return life, restarted
}
