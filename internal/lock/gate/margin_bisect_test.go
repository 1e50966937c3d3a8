package gate

import (
	"errors"
	"testing"
)

func TestBisectionNeverTakesUnknownForHarmless(t *testing.T) {
	for _, c := range []struct {
		name                     string
		unknownFrom, harmfulFrom float64
		harmless                 *float64
		hasReason                bool
	}{
		{"every verdict", 9, 9, new(8.0), false},
		{"a near miss", 8, 9, new(7.0), false},
		{"runs that fail", 3, 15, new(2.0), true},
		{"harm within the bounds", -70, -70, new(-71.0), false},
		{"harm at any size", -100, -100, nil, false},
		{"no verdict at all", -100, 20, nil, true},
	} {
		b := bisect(20, func(percent float64) (bool, error) {
			if percent >= c.unknownFrom && percent < c.harmfulFrom {
				return false, errors.New("no verdict")
			}
			return percent >= c.harmfulFrom, nil
		})
		isSame := b.Harmless == c.harmless || b.Harmless != nil && c.harmless != nil && *b.Harmless == *c.harmless
		if !isSame || b.Harmful < c.harmfulFrom || (b.Reason != "") != c.hasReason {
			t.Errorf("%s: %+v", c.name, b)
		}
	}
}
