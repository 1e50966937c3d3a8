//go:build integration

package explore

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/race"
)

// sweeping declares a sweep of hundreds of runs. Sweeps run in parallel, each on one core.
func sweeping(t *testing.T) {
	t.Helper()
	race.Never(t, "a long sweep")
	t.Parallel()
}
