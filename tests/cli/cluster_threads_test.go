//go:build integration && linux

package cli

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/reports"
)

func TestThreadsShareANewClusterClient(t *testing.T) {
	needs.Programs(t, "cc", "redis-server")
	programIn(t, t.TempDir(), nil, "run", "threads-at-once", "--lock", "reference", "--topology", "cluster").want(t, reports.ExitExpected, "PASS")
}
