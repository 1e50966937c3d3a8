//go:build !small

package container

import (
	"context"
	"errors"
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/moby/moby/api/types/network"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"
)

// stubbornEngine has one network of a dead process, and refuses to remove it a number of times.
type stubbornEngine struct {
	client.APIClient
	refusals int
	attached map[string]network.EndpointResource
}

func (*stubbornEngine) Close() error { return nil }

func (*stubbornEngine) ContainerList(context.Context, client.ContainerListOptions) (client.ContainerListResult, error) {
	return client.ContainerListResult{}, nil
}

func (*stubbornEngine) NetworkList(context.Context, client.NetworkListOptions) (client.NetworkListResult, error) {
	dead := self()
	dead.birth = "earlier"
	leftover := network.Summary{Network: network.Network{ID: "n", Labels: labelsOf(dead)}}
	return client.NetworkListResult{Items: []network.Summary{leftover}}, nil
}

func (e *stubbornEngine) NetworkInspect(context.Context, string, client.NetworkInspectOptions) (
	client.NetworkInspectResult, error,
) {
	return client.NetworkInspectResult{Network: network.Inspect{Containers: e.attached}}, nil
}

func (e *stubbornEngine) NetworkRemove(context.Context, string, client.NetworkRemoveOptions) (
	result client.NetworkRemoveResult, err error,
) {
	if e.refusals > 0 {
		e.refusals--
		err = errors.New("error while removing network: network n has active endpoints")
	}
	return result, err
}

func TestCloseWithANetworkThatHasEndpoints(t *testing.T) {
	attached := map[string]network.EndpointResource{"c": {}}
	for name, c := range map[string]struct {
		engine           stubbornEngine
		isRemoved, fails bool
	}{
		"a detach is pending": {engine: stubbornEngine{refusals: 20}, isRemoved: true},
		"the count is stale":  {engine: stubbornEngine{refusals: math.MaxInt}},
		"a container stays":   {engine: stubbornEngine{refusals: math.MaxInt, attached: attached}, fails: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := Place{api: &engine{APIClient: &c.engine}, net: &testcontainers.DockerNetwork{ID: "n"}}
			err := p.Close()
			if isRemoved := c.engine.refusals == 0; isRemoved != c.isRemoved || (err != nil) != c.fails {
				t.Errorf("%s: got the error %v, and the network is removed: %t", name, err, isRemoved)
			}
		})
	}
}

func TestANetworkThatCannotBeRemovedDelaysNoLaterRun(t *testing.T) {
	for refusals, want := range map[int]int{0: 1, math.MaxInt: 0} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			removed, err := prune(t.Context(), &engine{APIClient: &stubbornEngine{refusals: refusals}}, self())
			if delay := time.Since(began); err != nil || len(removed) != want || delay > 0 {
				t.Errorf("got %v and the error %v after %v, want %d removals at once", removed, err, delay, want)
			}
		})
	}
}
