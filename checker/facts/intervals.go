package facts

import (
	"cmp"
	"slices"
	"sort"
)

// Joined sorts the intervals in place and returns them with those that touch merged.
func Joined(all []Interval) []Interval {
	slices.SortFunc(all, func(x, y Interval) int { return cmp.Or(cmp.Compare(x.From, y.From), cmp.Compare(x.To, y.To)) })
	var out []Interval
	for _, i := range all {
		if n := len(out); n > 0 && i.From <= out[n-1].To {
			out[n-1].To = max(out[n-1].To, i.To)
		} else {
			out = append(out, i)
		}
	}
	return out
}

// Deep returns the sorted, disjoint intervals in which at least n of all overlap or touch.
func Deep(all []Interval, n int) []Interval {
	type edge struct {
		t  int64
		by int
	}
	var edges []edge
	for _, i := range all {
		edges = append(edges, edge{i.From, 1}, edge{i.To, -1})
	}
	slices.SortFunc(edges, func(x, y edge) int { return cmp.Or(cmp.Compare(x.t, y.t), cmp.Compare(y.by, x.by)) })
	var out []Interval
	depth := 0
	for _, e := range edges {
		depth += e.by
		switch {
		case e.by > 0 && depth == n:
			out = append(out, Interval{From: e.t})
		case e.by < 0 && depth == n-1:
			out[len(out)-1].To = e.t
		}
	}
	return out
}

// Outside returns the parts of in that no excluded interval covers.
func Outside(excluded []Interval, in Interval) []Interval {
	var out []Interval
	for _, i := range Joined(slices.Clone(excluded)) {
		if i.From > in.From {
			out = append(out, Interval{From: in.From, To: min(i.From, in.To)})
		}
		in.From = max(in.From, i.To)
		if in.From >= in.To {
			return out
		}
	}
	return append(out, in)
}

// Touching returns those of the sorted, disjoint intervals that overlap or touch in.
func Touching(all []Interval, in Interval) []Interval {
	all = all[sort.Search(len(all), func(i int) bool { return all[i].To >= in.From }):]
	return all[:sort.Search(len(all), func(i int) bool { return all[i].From > in.To })]
}

// Latest returns the running maximum of end over list. It allows a binary search for the first
// item that has not ended at a given time.
func Latest[T any](list []T, end func(T) int64) []int64 {
	out := make([]int64, len(list))
	for i, x := range list {
		out[i] = end(x)
		if i > 0 {
			out[i] = max(out[i], out[i-1])
		}
	}
	return out
}

// Covered returns how much of in is covered by the intervals of by, and the length of the longest
// uncovered part. The intervals must be sorted by start.
func Covered(by []Interval, in Interval) (covered, longest int64) {
	at := in.From
	for _, x := range by {
		if x.To <= at || x.From >= in.To {
			continue
		}
		from, to := max(x.From, at), min(x.To, in.To)
		longest = max(longest, from-at)
		covered += to - from
		at = to
	}
	return covered, max(longest, in.To-at)
}
