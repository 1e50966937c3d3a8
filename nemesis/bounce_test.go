package nemesis_test

import (
	"context"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/nemesis"
)

// Bounce is the package comment's example of a new fault. It kills the first node and starts it again at once, with
// all its data.
type Bounce struct{}

var _ nemesis.Fault = Bounce{}

func (Bounce) Kind() string { return "bounce" }

func (Bounce) Needs() []cluster.Ability {
	return []cluster.Ability{cluster.CanKill, cluster.CanRestartKept}
}

func (Bounce) Inject(ctx context.Context, s nemesis.Scene) (nemesis.Effect, error) {
	killed, err := nemesis.Kill{Node: []string{"n1"}}.Inject(ctx, s)
	if err != nil {
		return nemesis.Effect{}, err
	}
	return nemesis.Effect{On: killed.On, What: "n1 killed and started again", Heal: killed.Heal, Over: true}, nil
}
