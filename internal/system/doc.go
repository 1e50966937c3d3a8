// Package system holds what deals with the operating system and the Go runtime: child processes, goroutines, global
// randomness and build tags.
//
// It may import adapters, and all that adapters may import.
package system
