package campaign

import (
	"context"
	"time"

	"github.com/holdfast-io/holdfast/campaign/gate"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/store"
	"github.com/holdfast-io/holdfast/suite"
)

// Gate is [gate.Gate] for the locks of the catalogue; its fields are described there.
type Gate struct {
	Suite        *suite.Suite
	Shard        gate.Shard
	Baseline     *store.Baseline
	BaselineFile string
	RunID        string
	Budget       time.Duration
	Runner       Runner

	_ struct{} // named fields only
}

func (g Gate) gate() gate.Gate {
	return gate.Gate{
		Suite: (*gate.Suite)(g.Suite), Locks: suite.Catalogue(), Shard: g.Shard, Baseline: g.Baseline, BaselineFile: g.BaselineFile,
		RunID: g.RunID, Budget: g.Budget, Runner: g.Runner.runner(),
	}
}

// Plan is [gate.Gate.Plan].
func (g Gate) Plan() ([]gate.Job, reports.GateSuite, error) { return g.gate().Plan() }

// Play is [gate.Gate.Play].
func (g Gate) Play(ctx context.Context, jobs []gate.Job, id reports.GateSuite) *reports.Gate {
	return g.gate().Play(ctx, jobs, id)
}
