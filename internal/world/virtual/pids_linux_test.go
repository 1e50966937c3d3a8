package virtual

import "testing"

func TestShortPIDsAreSkipped(t *testing.T) {
	const usualLimit, firstAfterWrap = 32768, 300
	for _, c := range []struct {
		name              string
		limit, last, step int
		wantLast, wantUse int
	}{
		{"a new container", usualLimit, 7, 1, minPID, minPID - 7},
		{"long IDs", usualLimit, 20000, 1, 20000, 0},
		{"near the limit", usualLimit, usualLimit - 10, 1, minPID, 10 + minPID - firstAfterWrap},
		{"a low limit", 4096, 7, 1, 7, 0},
		{"a constant counter", usualLimit, 0, 0, 0, 1},
	} {
		last, used := c.last, 0
		skipPIDs(c.limit, func() int { return last }, func() {
			used++
			if last += c.step; last == c.limit {
				last = firstAfterWrap
			}
		})
		if last != c.wantLast || used != c.wantUse {
			t.Errorf("%s: %d IDs lead to %d, want %d and %d", c.name, used, last, c.wantUse, c.wantLast)
		}
	}
}
