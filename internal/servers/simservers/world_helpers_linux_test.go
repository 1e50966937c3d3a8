//go:build integration || long

package simservers_test

import (
	"errors"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/cluster/sim"
	"github.com/holdfast-io/holdfast/internal/servers/simbackend"
	"github.com/holdfast-io/holdfast/internal/servers/simservers"
)

// inWorld calls f in a bubble, with a client, and returns the failure of a server, if any.
func inWorld(t *testing.T, topology cluster.Topology, nodes int, f func(*simservers.World, redis.UniversalClient)) (lost error) {
	t.Helper()
	path := server(t)
	err := sim.Bubble(func() {
		w, err := simservers.New(simbackend.Config{
			Config: sim.Config{Topology: topology, Nodes: nodes, Clients: 2, Seed: 1}, Program: path, OnLost: func(err error) { lost = err },
		})
		if err != nil {
			t.Error(err)
			return
		}
		node := w.Endpoints("c1")[0]
		options := node.Options()
		options.MaxRetries = -1
		client := node.Client(options)
		f(w, client)
		if err := errors.Join(client.Close(), w.Close()); err != nil {
			t.Error(err)
		}
		time.Sleep(time.Minute) // for go-redis's background dials
	})
	if err != nil {
		t.Fatal(err)
	}
	return lost
}
