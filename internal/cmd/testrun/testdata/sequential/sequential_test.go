package sequential

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/race"
)

func TestWithoutGoroutines(t *testing.T) {
	if race.Enabled {
		t.Error("the race detector is on")
	}
}
