// Package metamorphic tests that one more, harmless fault changes neither the severity of a lock's run nor the
// cause of its violation. The tag integration runs a seeded sample of the pairs of runs, and the tag long runs all.
package metamorphic
