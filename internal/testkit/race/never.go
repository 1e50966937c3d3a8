package race

import "testing"

// Never skips a test that the race detector makes too slow, or cannot see into.
// "make test" or the last pass of "make integration" runs it without.
func Never(t testing.TB, why string) {
	t.Helper()
	if Enabled {
		t.Skip("not with the race detector: " + why)
	}
}
