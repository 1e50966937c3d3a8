//go:build linux && !small

package harness

import (
	"github.com/holdfast-io/holdfast/internal/servers/simbackend"
	"github.com/holdfast-io/holdfast/internal/servers/simpostgres"
)

// virtualPostgres serves all simulated runs of this process, which then share its empty database.
var virtualPostgres simbackend.Database = new(simpostgres.Provider)
