package yamlfile

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Duration is written 500ms, 10s or 2m. Unlike a span of a scenario, it has no unit "ttl".
type Duration time.Duration

// UnmarshalText implements [encoding.TextUnmarshaler].
func (d *Duration) UnmarshalText(b []byte) error {
	parsed, err := time.ParseDuration(string(b))
	if err != nil {
		return fmt.Errorf("%q is not a duration: use a value such as 500ms, 10s or 2m", b)
	}
	*d = Duration(parsed)
	return nil
}

// Percent is written 20% for the value 20.
type Percent float64

// UnmarshalText implements [encoding.TextUnmarshaler].
func (p *Percent) UnmarshalText(b []byte) error {
	digits, hasSign := strings.CutSuffix(string(b), "%")
	value, err := strconv.ParseFloat(strings.TrimSpace(digits), 64)
	if err != nil || !hasSign {
		return fmt.Errorf("%q is not a percentage: use a value such as 20%% or 0.1%%", b)
	}
	*p = Percent(value)
	return nil
}
