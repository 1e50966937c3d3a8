package model

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/bounds"
	"github.com/holdfast-io/holdfast/internal/lock/risk/pauses"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Within returns the question for the deployment that bounds give its lock. Their TTL, nodes, topology, client
// timeout and resource replace the question's, and their work replaces its holds. The frequencies and sizes of the
// faults stay. So do the TTL if the bounds have none, and a resource that compares versions, which they cannot state.
func (q Question) Within(b bounds.Bounds, lock impl.Spec) Question {
	d := b.DeploymentOf(lock)
	q.TTL, q.Topology = cmp.Or(d.TTL, q.TTL), d.Topology
	q.Nodes = cmp.Or(d.Nodes, b.Nodes) // a report compares any other lock with a quorum lock
	q.Use.Hold, q.work, q.clientTimeout = b.Work, pauses.Log{}, b.ClientTimeout
	switch {
	case q.Resource == scenarios.Checked:
	case b.Resource == scenarios.Guarded && !slices.Contains(lock.Abilities, impl.AbilityFence):
		q.Resource = scenarios.Plain
	default:
		q.Resource = b.Resource
	}
	return q
}

// Conclusive answers one question. It returns an error in place of an answer that lacks the verdict of any run.
func (s *Study) Conclusive(ctx context.Context, q Question) (*Answer, error) {
	asked, err := s.plan([]Question{q})
	if err == nil {
		err = s.narrow(ctx, asked, func() {})
	}
	if err != nil {
		return nil, err
	}
	a := asked[0]
	switch isComplete := a.computeRows(s.Seed); {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case a.Failed > 0 || !isComplete:
		return nil, fmt.Errorf("%s failed; the last: %s", count(a.Failed, "run"), reports.InLine(a.Failure))
	}
	return a, nil
}
