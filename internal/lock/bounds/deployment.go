package bounds

import (
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
)

// Deployment is how bounds deploy one lock, for the commands that run it outside a search.
type Deployment struct {
	// Topology is empty unless the bounds give the lock replicas.
	Topology cluster.Topology
	// Nodes is 0 unless the lock is a quorum lock.
	Nodes int
	TTL   time.Duration
}

// DeploymentOf returns the deployment in which a search runs a lock.
func (b Bounds) DeploymentOf(lock impl.Spec) Deployment {
	d, applied := Lock{Spec: lock}.deploy(b)
	out := Deployment{TTL: applied.TTL}
	if d.topology == cluster.Independent {
		out.Nodes = d.nodes
	}
	if hasOwnTopology := lock.Topology != "" || lock.ClientMode != ""; d.topology.Replicates() && !hasOwnTopology {
		out.Topology = d.topology
	}
	return out
}
