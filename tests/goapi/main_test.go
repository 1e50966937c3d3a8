// Package goapi tests the Go API of the module's root package as a user calls it.
package goapi

import (
	"os"
	"testing"
)

// TestMain keeps the locks that fail on purpose from saving plans in the source tree.
func TestMain(m *testing.M) {
	if err := os.Setenv("HOLDFAST_TESTDATA", "off"); err != nil {
		panic(err)
	}
	m.Run()
}
