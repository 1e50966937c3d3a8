//go:build !linux

package offline

// install reports false, because only Linux has a filter.
func install() bool { return false }
