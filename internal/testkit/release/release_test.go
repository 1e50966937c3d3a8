//go:build integration

package release

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

func TestAMissingRevisionSuggestsAFullClone(t *testing.T) {
	needs.Programs(t, "git")
	err := Extract(".", strings.Repeat("1", 40), t.TempDir())
	if err == nil || !strings.Contains(err.Error(), "--unshallow") {
		t.Errorf("got %v, want the advice to fetch the whole history", err)
	}
}
