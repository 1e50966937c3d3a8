package campaign

import (
	"context"
	"os/exec"
	"time"

	"github.com/holdfast-io/holdfast/campaign/explore"
	"github.com/holdfast-io/holdfast/impl/catalogue"
	"github.com/holdfast-io/holdfast/reports"
)

// Exploration is [explore.Exploration] for the locks of the catalogue; its fields are
// described there.
type Exploration struct {
	Lock string
	// Given, if set, is the lock to search, instead of one from the catalogue.
	Given     *catalogue.Entry
	Seed      uint64
	TTL       time.Duration
	Nodes     int
	Clients   int
	Depth     int
	Budget    time.Duration
	MostPairs int
	Params    bool
	Runs      int
	Accepted  []reports.Finding
	Child     func() *exec.Cmd
	Out       string
	Planned   func(total int)
	Lasts     func(budget time.Duration)
	Done      func()
	Found     func(explore.Group)

	_ struct{} // named fields only
}

// Run runs the fault search.
func (e Exploration) Run(ctx context.Context) (*explore.Findings, error) {
	return explore.Exploration{
		Kit: kitWith(e.Given), Lock: e.Lock, Seed: e.Seed, TTL: e.TTL, Nodes: e.Nodes, Clients: e.Clients,
		Depth: e.Depth, Budget: e.Budget, MostPairs: e.MostPairs, Params: e.Params, Runs: e.Runs, Accepted: e.Accepted, Child: e.Child, Out: e.Out,
		Planned: e.Planned, Lasts: e.Lasts, Done: e.Done, Found: e.Found,
	}.Run(ctx)
}

// Findings is [explore.Findings].
//
// Deprecated: Use [explore.Findings].
type Findings = explore.Findings

// Group is [explore.Group].
//
// Deprecated: Use [explore.Group].
type Group = explore.Group

// ExploreSchema is [explore.Schema].
//
// Deprecated: Use [explore.Schema].
const ExploreSchema = explore.Schema
