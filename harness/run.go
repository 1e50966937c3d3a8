// Package harness has the worlds in which package play plays a run: the simulator and
// real servers, with everything that these need. Who wants only the simulator imports
// harness/simulator, and none of the servers' clients comes with it.
//
// process.go builds a world of real servers, in which clients are processes of their
// own: worker.go is the other side of their pipe.
package harness

import (
	"context"
	"fmt"
	"os/exec"
	"time"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/cluster/process"
	"github.com/holdfast-io/holdfast/harness/play"
	"github.com/holdfast-io/holdfast/harness/simulator"
	"github.com/holdfast-io/holdfast/impl/catalogue"
	"github.com/holdfast-io/holdfast/resource"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Config is one run.
type Config struct {
	Scenario *scenarios.Scenario
	Lock     catalogue.Entry
	World    cluster.World
	Seed     uint64
	// TTL of the leases; zero takes the world's default.
	TTL time.Duration
	// Topology replaces the scenario's own for the lock; empty keeps it.
	Topology cluster.Topology
	// Server is [play.Config.Server].
	Server string
	// Resource is where the protected resource lives; zero is this process.
	Resource resource.Place
	// Dir is for what a world of real servers writes while it runs.
	Dir string
	// Client returns the command of a client process on real servers, which must call [WorkWith]
	// with its standard input and output. The default is this program with [WorkerVerb].
	Client func() *exec.Cmd
	// Image is what the servers of the container world are made of; empty takes
	// the one that make image builds.
	Image string
	// Existing are the servers of the external world.
	Existing []process.Existing
	// WallLimit is how long a simulated run may take on the wall clock before
	// it is given up; zero takes a limit that no run reaches unless the lock
	// hangs.
	WallLimit time.Duration
	// MostEvents of the history; zero takes [MostEvents].
	MostEvents int

	_ struct{} // named fields only
}

// Play is the run as package play takes it.
func (c Config) Play() (play.Config, error) {
	out := play.Config{
		Scenario: c.Scenario, Lock: withStoreLimits(c.Lock), Seed: c.Seed, TTL: c.TTL, Topology: c.Topology, Server: c.Server,
		Resource: c.Resource, Open: OpenStore, WallLimit: c.WallLimit, MostEvents: c.MostEvents,
	}
	switch c.World {
	case cluster.Sim, "":
		out.World = simulator.World{ZooKeeper: zooKeeper{}}
	case cluster.Process, cluster.Container, cluster.External:
		out.World = servers{name: c.World, dir: c.Dir, image: c.Image, existing: c.Existing, client: c.Client}
	default:
		return out, fmt.Errorf("there is no world %q", c.World)
	}
	if c.World == cluster.External {
		out.Running = len(c.Existing)
	}
	return out, nil
}

// WithDefaults fills in what was left open.
func (c Config) WithDefaults() Config {
	run, err := c.Play()
	if err != nil {
		return c // Run says so
	}
	run = run.WithDefaults()
	c.World, c.Topology, c.TTL, c.Scenario = run.World.Name(), run.Topology, run.TTL, run.Scenario
	return c
}

// Run plays the run in its world.
func Run(ctx context.Context, c Config) *Result {
	run, err := c.Play()
	if err != nil {
		return &Result{Err: err}
	}
	return play.Play(ctx, run)
}
