//go:build !race

// Package race tells tests whether the race detector is on, which makes a run ten
// times slower: sweeps are shorter then, or left to a run without it.
package race

// Enabled says that the race detector is on.
const Enabled = false
