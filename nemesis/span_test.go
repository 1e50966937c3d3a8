package nemesis

import (
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/testkit/damaged"
)

// FuzzSpan checks that a parsed span survives a round trip and has a representable length.
func FuzzSpan(f *testing.F) {
	damaged.Seeds(f, 2000, "1.5ttl", "-2ttl", "300ms", "1m30s", "0", "-1.5h", "1e3ttl", "0.25ttl", "12us")
	f.Fuzz(func(t *testing.T, b []byte) {
		s, err := ParseSpan(string(b))
		if err != nil {
			return
		}
		if again, err := ParseSpan(s.String()); err != nil || again != s {
			t.Errorf("%q is %+v, written %q, and then %+v, %v", b, s, s, again, err)
		}
		if d, most := s.Of(time.Hour), 1_000_000*time.Hour; s.Fixed == 0 && (d > most || d < -most) {
			t.Errorf("%q of an hour is %v", b, d)
		}
	})
}
