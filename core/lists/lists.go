// Package lists has the operations on slices and maps that the standard library lacks.
package lists

import "slices"

// Filter returns the elements that match in a new slice, or nil.
func Filter[T any](all []T, match func(T) bool) (matching []T) {
	for _, x := range all {
		if match(x) {
			matching = append(matching, x)
		}
	}
	return matching
}

// AppendNew appends the elements that a slice does not contain yet.
func AppendNew[T comparable](set []T, more ...T) []T {
	for _, x := range more {
		if !slices.Contains(set, x) {
			set = append(set, x)
		}
	}
	return set
}

// GroupBy returns the elements of a slice by their key, each group in its order.
func GroupBy[K comparable, T any](all []T, keyOf func(T) K) map[K][]T {
	groups := map[K][]T{}
	for _, x := range all {
		groups[keyOf(x)] = append(groups[keyOf(x)], x)
	}
	return groups
}

// AnyValue reports whether any value of a map matches.
func AnyValue[K comparable, V any](m map[K]V, match func(V) bool) bool {
	for _, value := range m {
		if match(value) {
			return true
		}
	}
	return false
}

// Groups returns the groups of [GroupBy] in the order of their first elements.
func Groups[K comparable, T any](all []T, keyOf func(T) K) (groups [][]T) {
	byKey := GroupBy(all, keyOf)
	for _, x := range all {
		if group, isLeft := byKey[keyOf(x)]; isLeft {
			groups = append(groups, group)
			delete(byKey, keyOf(x))
		}
	}
	return groups
}
