//go:build integration

package virtual_test

import (
	"testing"

	"github.com/holdfast-io/holdfast"
	_ "github.com/holdfast-io/holdfast/cli/servers/virtual"
	"github.com/holdfast-io/holdfast/impl/basic"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

func TestTopologies(t *testing.T) {
	needs.Programs(t, "cc", "redis-server")
	for topology, scenario := range map[string]string{"sentinel": "sentinel-demoted-primary", "cluster": "cluster-slot-migration"} {
		t.Run(topology, func(t *testing.T) {
			holdfast.TestWith(t, holdfast.Config{New: basic.New, Topology: topology, Scenarios: []string{scenario}, Seeds: 1})
		})
	}
}
