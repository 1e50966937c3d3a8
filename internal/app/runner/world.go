package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/cluster/sim"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// replicationLag is how much of the latest writes a failover loses.
const replicationLag = 100 * time.Millisecond

// world is the default Redis of a run: the built-in model, or real servers in virtual time.
type world interface {
	Endpoints(client string) []impl.Node
	Unsimulated() []string
}

// startWorld starts all Redis servers of the run. None is left running after an error.
func (r *run) startWorld() (err error) {
	config := sim.Config{Clients: commandNumber, Seed: r.setting.Seed, LockNames: []string{""}}
	config.Topology, config.Nodes = r.setting.Layout(r.plan.Has(plan.Failover))
	if r.setting.UsesServers() {
		err = r.startServers(config)
	} else {
		r.world, err = r.startModel("", config)
	}
	if err == nil {
		err = r.startNamedModels(config)
	}
	if err != nil {
		return errors.Join(err, r.stopWorld())
	}
	return nil
}

// stopWorld ends all Redis servers of the run.
func (r *run) stopWorld() (err error) {
	if r.servers != nil {
		err = r.servers.Close()
	}
	for _, m := range r.models {
		err = errors.Join(err, m.Close())
	}
	return err
}

// noteUnsimulated makes the run unknown if it has used a command that the model lacks.
func (r *run) noteUnsimulated() {
	for _, m := range r.models {
		if commands := m.Unsimulated(); m.address != "" && len(commands) > 0 {
			r.setUnknown(fmt.Sprintf("the simulated Redis at %s does not implement %s; "+
				"point this client to REDIS_URL, and run a real server there with --server redis-server",
				m.address, strings.Join(commands, ", ")))
		}
	}
	commands := r.world.Unsimulated()
	if len(commands) == 0 {
		return
	}
	reason := "the simulated Redis does not implement " + strings.Join(commands, ", ")
	if !r.InProcess {
		reason += "; run a real server in virtual time with --server redis-server"
	}
	r.setUnknown(reason)
}

// failover replaces the primary of a server's data.
func (r *run) failover(server string) {
	if m := r.modelAt(server); m != nil {
		m.failover()
	} else {
		r.servers.crashPrimary(server)
	}
}

// restartServer stops the server of a connection and starts it again at once, with its data.
func (r *run) restartServer(t *tap) {
	if t.kind != trace.Redis || r.setting.Elects() {
		r.setUnknown("the plan's restart is not at a request to a Redis without sentinels or a cluster. " +
			"If the program has changed, search again without --plan")
		return
	}
	r.noteFault(0, "%s restarts with its data, but without connections and scripts", serverName(t.address))
	restart := func(s cluster.Servers) error {
		ctx := context.Background()
		return errors.Join(s.Kill(ctx, primaryNode), s.Restart(ctx, primaryNode, cluster.Keep))
	}
	if m := r.modelAt(t.server); m != nil {
		m.fail(restart(m))
	} else {
		r.servers.fail(restart(r.servers))
	}
}

func (r *run) noteFailover(address string) {
	r.noteFault(0, "%s fails over to a replica that lacks the last %s of writes",
		serverName(address), format.Seconds(replicationLag))
}

// serverName returns the name of a Redis server in reports.
func serverName(address string) string { return cmp.Or(address, "Redis") }
