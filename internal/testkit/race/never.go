package race

import "testing"

// Never skips a test under the race detector, which makes it too slow or cannot check it.
func Never(t testing.TB, why string) {
	t.Helper()
	if Enabled {
		t.Skip("not with the race detector: " + why)
	}
}
