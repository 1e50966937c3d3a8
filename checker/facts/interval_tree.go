package facts

import (
	"cmp"
	"slices"
	"sort"
)

// intervalTree indexes a slice of items by time, so that a query costs about as much in a long run as in a short one.
// The item in the middle of each range of the slice is that range's root, and the tree has the hull of the range at
// the same position. Unlike elsewhere, intervals include their ends.
type intervalTree []Interval

func newIntervalTree(size int, extent func(i int) Interval) intervalTree {
	tree := make(intervalTree, size)
	tree.setHulls(0, size, extent)
	return tree
}

func (tree intervalTree) setHulls(lo, hi int, extent func(i int) Interval) Interval {
	if lo == hi {
		return Interval{From: Never, To: -Never}
	}
	root := (lo + hi) / 2
	left, right, own := tree.setHulls(lo, root, extent), tree.setHulls(root+1, hi, extent), extent(root)
	tree[root] = Interval{From: min(left.From, right.From, own.From), To: max(left.To, right.To, own.To)}
	return tree[root]
}

// visit yields, in ascending order, the positions in [lo, hi) whose hulls touch an interval. It reports whether the
// iteration continues.
func (tree intervalTree) visit(lo, hi int, in Interval, yield func(i int) bool) bool {
	root := (lo + hi) / 2
	if lo == hi || !touches(tree[root], in) {
		return true
	}
	return tree.visit(lo, root, in, yield) && yield(root) && tree.visit(root+1, hi, in, yield)
}

func touches(a, b Interval) bool { return a.From <= b.To && b.From <= a.To }

// TimeIndex finds the items that last into a period.
type TimeIndex[T any] struct {
	items  []T
	extent func(T) Interval
	tree   intervalTree
}

// NewTimeIndex sorts items in place by their starts, and indexes them. An item's extent includes its end, and must not
// change afterwards.
func NewTimeIndex[T any](items []T, extent func(T) Interval) TimeIndex[T] {
	slices.SortStableFunc(items, func(a, b T) int { return cmp.Compare(extent(a).From, extent(b).From) })
	tree := newIntervalTree(len(items), func(i int) Interval { return extent(items[i]) })
	return TimeIndex[T]{items: items, extent: extent, tree: tree}
}

// During returns the items that touch [from, to], in the order of their starts.
func (x TimeIndex[T]) During(from, to int64) []T {
	var found []T
	in := Interval{From: from, To: to}
	x.tree.visit(0, len(x.tree), in, func(i int) bool {
		if touches(x.extent(x.items[i]), in) {
			found = append(found, x.items[i])
		}
		return true
	})
	return found
}

// Next returns the first item that starts after a time, if there is one.
func (x TimeIndex[T]) Next(after int64) (item T, ok bool) {
	i := sort.Search(len(x.items), func(i int) bool { return x.extent(x.items[i]).From > after })
	if i == len(x.items) {
		return item, false
	}
	return x.items[i], true
}
