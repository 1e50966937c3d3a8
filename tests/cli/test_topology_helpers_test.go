//go:build linux

package cli

import (
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

func drawTickets(t *testing.T, env []string, args ...string) result {
	t.Helper()
	needs.Programs(t, "redis-server")
	return testIn(t, applications, env, slices.Concat([]string{"--workers", "2", "--setup", `echo 0 > "$HOLDFAST_DIR/counter"`, "--once", `drew \d+`}, args)...)
}
