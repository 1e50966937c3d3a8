package harness

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/lock/harness/play"
	"github.com/holdfast-io/holdfast/internal/world/etcdrpc"
	"github.com/holdfast-io/holdfast/internal/world/leases"
	"github.com/holdfast-io/holdfast/internal/world/member"
	"github.com/holdfast-io/holdfast/internal/world/process"
	"github.com/holdfast-io/holdfast/internal/world/programs"
	"github.com/holdfast-io/holdfast/internal/world/sim"
	"github.com/holdfast-io/holdfast/internal/world/simbackend"
	"github.com/holdfast-io/holdfast/internal/world/simservers"
)

// etcdMembers runs the process world's etcd in virtual time. It implements [simbackend.Ensemble].
type etcdMembers struct{ election time.Duration }

// defaultElection is etcd's default election timeout, of ten heartbeats. Its shortest lease is 1.5 times as long.
const defaultElection = time.Second

// WithTTL uses etcd's default election timeout, unless that would lengthen the lease.
func (etcdMembers) WithTTL(ttl time.Duration) (simbackend.Ensemble, error) {
	if err := process.AvailableFor(cluster.Etcd); err != nil {
		return nil, err
	}
	if !leases.Granted(cluster.Etcd).Has(ttl) {
		return nil, play.Refusal{Err: fmt.Errorf("etcd grants leases of whole seconds, not %v: use another TTL", ttl)}
	}
	return etcdMembers{election: min(ttl/2, defaultElection)}, nil
}

func (m etcdMembers) Member(i int, all []simbackend.Addresses) (args []string, files map[string]string, err error) {
	e := programs.Etcd{
		Name: cluster.NodeName(i + 1), Dir: "data", Log: simservers.LogFile,
		ListenClient: all[i].Client, ListenPeer: all[i].Peer, Heartbeat: m.election / 10, Election: m.election,
	}
	for k, a := range all {
		e.Cluster = append(e.Cluster, programs.Member{Name: cluster.NodeName(k + 1), Peer: a.Peer})
	}
	command, err := e.Command()
	return append([]string{command.Path}, command.Args...), nil, err
}

// NewProtocol lets faults hit the single RPCs of a connection.
func (etcdMembers) NewProtocol() sim.Protocol { return etcdrpc.NewProtocol() }

func (etcdMembers) Ready(dial func(context.Context) (net.Conn, error)) error {
	return member.Ready(cluster.Etcd, dial)
}
