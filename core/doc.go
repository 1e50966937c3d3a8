// Package core holds what all other directories share: the history of a run, the interface of a cluster, and helpers
// for files and text.
//
// It may import no other directory of holdfast.
package core
