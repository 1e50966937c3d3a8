package attribution

import (
	"cmp"
	"math"
	"slices"
)

// interval is an item that lasts for the closed interval [from, to].
type interval[T any] struct {
	from, to int64
	item     T
	// latest is the greatest to in the subtree whose root this is.
	latest int64
}

// intervals is an interval tree, stored as a sorted slice in which the middle of each range is its root.
type intervals[T any] struct{ all []interval[T] }

func newIntervals[T any](all []interval[T]) intervals[T] {
	slices.SortStableFunc(all, func(a, b interval[T]) int { return cmp.Compare(a.from, b.from) })
	setLatest(all)
	return intervals[T]{all}
}

func setLatest[T any](tree []interval[T]) int64 {
	if len(tree) == 0 {
		return math.MinInt64
	}
	root := len(tree) / 2
	tree[root].latest = max(tree[root].to, setLatest(tree[:root]), setLatest(tree[root+1:]))
	return tree[root].latest
}

// during returns the items that touch [from, to], in the order of their starts.
func (x intervals[T]) during(from, to int64) []T { return appendDuring(nil, x.all, from, to) }

func appendDuring[T any](found []T, tree []interval[T], from, to int64) []T {
	root := len(tree) / 2
	if len(tree) == 0 || tree[root].latest < from {
		return found
	}
	found = appendDuring(found, tree[:root], from, to)
	if tree[root].from > to {
		return found
	}
	if tree[root].to >= from {
		found = append(found, tree[root].item)
	}
	return appendDuring(found, tree[root+1:], from, to)
}
