package facts

import (
	"cmp"
	"slices"
)

// Joined puts intervals in order, and makes one of those that touch.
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

// Deep is where at least n intervals lie on one another, or touch: in order, and disjoint.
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

// Outside is what is left of a stretch without some intervals.
func Outside(of []Interval, in Interval) []Interval {
	var out []Interval
	for _, i := range Joined(slices.Clone(of)) {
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

// Latest is the latest end up to each item of a list, so that what is not over at a
// time begins where that is after it.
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

// Covered is how much of a stretch some intervals cover, which are in the order
// of their beginnings, and the longest part that none covers.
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
