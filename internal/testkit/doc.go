// Package testkit holds the helpers that tests share. Only tests and tools import them.
//
// It may import cmd, and all that cmd may import.
package testkit
