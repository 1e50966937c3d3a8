package nemesis

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/core/history"
)

// Span is a duration that may be expressed in TTLs, so that one scenario works with a TTL of
// ten virtual seconds and with one of a real second.
type Span struct {
	TTLs  float64
	Fixed time.Duration
}

// TTLs returns a span of x TTLs.
func TTLs(x float64) Span { return Span{TTLs: x} }

// Of returns the duration for the given TTL. The part expressed in TTLs is truncated to whole
// microseconds, because the simulator uses nanoseconds to order simultaneous events.
func (s Span) Of(ttl time.Duration) time.Duration {
	return time.Duration(s.TTLs*float64(ttl)).Truncate(time.Microsecond) + s.Fixed
}

// size returns the span as a history records it.
func (s Span) size() *history.Size { return &history.Size{TTLs: s.TTLs, Fixed: s.Fixed} }

// IsZero reports whether the span is zero.
func (s Span) IsZero() bool { return s == Span{} }

// String returns the span as written in scenario files.
func (s Span) String() string {
	switch {
	case s.TTLs == 0:
		return s.Fixed.String()
	case s.Fixed == 0:
		return strconv.FormatFloat(s.TTLs, 'g', -1, 64) + "ttl"
	default:
		return fmt.Sprintf("%sttl%+dus", strconv.FormatFloat(s.TTLs, 'g', -1, 64), s.Fixed.Microseconds())
	}
}

// humanString formats the span for messages: "1.5 TTL".
func (s Span) humanString() string { return strings.Replace(s.String(), "ttl", " TTL", 1) }

// ParseSpan parses a span such as "1.5ttl", "-2ttl", "300ms", "1m30s" or "0".
func ParseSpan(text string) (Span, error) {
	text = strings.TrimSpace(text)
	if share, ok := strings.CutSuffix(text, "ttl"); ok {
		x, err := strconv.ParseFloat(share, 64)
		if err != nil || x != x || x > 1e6 || x < -1e6 {
			return Span{}, fmt.Errorf("%q is not a number of TTLs, such as 1.5ttl", text)
		}
		return Span{TTLs: x}, nil
	}
	d, err := time.ParseDuration(text)
	if err != nil {
		return Span{}, fmt.Errorf("%q is not a duration: use a value such as 1.5ttl, 300ms or 2s", text)
	}
	return Span{Fixed: d}, nil
}

// UnmarshalText parses a span as [ParseSpan] does.
func (s *Span) UnmarshalText(b []byte) error {
	parsed, err := ParseSpan(string(b))
	if err != nil {
		return err
	}
	*s = parsed
	return nil
}

// MarshalText formats the span as written in scenario files.
func (s Span) MarshalText() ([]byte, error) { return []byte(s.String()), nil }
