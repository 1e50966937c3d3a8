//go:build !race

// Package race reports whether the race detector is enabled. It makes runs ten times slower, so
// tests shorten or skip their searches.
package race

// Enabled reports whether the race detector is enabled.
const Enabled = false
