//go:build integration && linux

package subprocess

import "testing"

// The program fails if the hook takes a stack for more than a tenth of its promises.
func TestNodeLinesAfterManyPromises(t *testing.T) {
	a := buildWithLibraries(t, "newest", Options{Command: []string{"node", "newest/promises.js"}})
	wantTrueLines(t, a, "0s/1m", true)
}
