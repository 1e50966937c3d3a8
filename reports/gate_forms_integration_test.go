//go:build integration

package reports

import (
	"testing"
	"unicode/utf8"
)

// JSON escapes hostile text without losing any of it.
func TestJSONKeepsHostileTextWhole(t *testing.T) {
	g := hostileGate()
	read := again(t, g)
	for i, c := range g.Cases {
		// The number of replacement characters for invalid bytes is up to the encoder.
		if utf8.ValidString(c.Lock) && read.Cases[i].Lock != c.Lock {
			t.Errorf("%.60q came back as %.60q", c.Lock, read.Cases[i].Lock)
		}
	}
	if got := string(inertJSON([]byte("\"a\u009b\U000e0001##[x\""))); got != `"a\u009b\udb40\udc01##\u005bx"` {
		t.Errorf("escaped as %s", got)
	}
}
