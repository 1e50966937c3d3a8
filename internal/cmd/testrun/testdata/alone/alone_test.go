package alone

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// The parent passes in "make test", where only its subtest is skipped.
func TestParent(t *testing.T) {
	needs.Alone(t)
	t.Run("server", func(t *testing.T) { needs.Integration(t) })
}
