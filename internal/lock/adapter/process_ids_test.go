package adapter

import "testing"

func TestIsOnlyProcessID(t *testing.T) {
	for token, want := range map[string]bool{
		"4711": true, "pid4711": true, "warm-up:4711:MainThread:1": true,
		"1": false, "47110": false, "box:4711": false, "10.0.0.7:4711": false, "4711-140234001": false,
	} {
		if got := isOnlyProcessID(token, "4711"); got != want {
			t.Errorf("%s: got %t", token, got)
		}
	}
}
