package redisadmin

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// Replaced returns an error unless all sentinels, or all other nodes of a cluster, know the
// successor of a primary that is down.
func (d Deployment) Replaced(ctx context.Context, old string) error {
	for _, name := range d.Sentinels {
		if primary, err := d.Primary(ctx, name); err != nil || primary == old {
			return errors.Join(fmt.Errorf("sentinel %s reports no new primary", name), err)
		}
	}
	if len(d.Sentinels) > 0 {
		return nil
	}
	for _, name := range slices.DeleteFunc(slices.Clone(d.Nodes), func(name string) bool { return name == old }) {
		if err := d.seesSuccessor(ctx, d.Conn(name)); err != nil {
			return fmt.Errorf("node %s: %w", name, err)
		}
	}
	return nil
}

func (d Deployment) seesSuccessor(ctx context.Context, node Conn) error {
	members, err := Members(ctx, node)
	if err != nil {
		return err
	}
	if primaries := slices.DeleteFunc(members, func(m Member) bool { return !m.Primary }); len(primaries) <= d.Primaries() {
		return errors.New("it knows no new primary") // the old one keeps its role while it is down
	}
	return clusterIsUp(ctx, node)
}
