// Package simbackend is the simulator's interface to real servers in virtual time. Package simservers
// implements it, so that a test that needs only the built-in model does not compile that package.
package simbackend

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/world/sim"
)

// Provider starts servers.
type Provider interface {
	// Available returns an error unless servers can run in virtual time.
	Available() error
	// Find returns the absolute path of a Redis server, by default that of the search path.
	Find(program string) (string, error)
	// New returns a world whose servers are ready. It must be called inside a bubble.
	New(Config) (World, error)
}

// Linked is replaced by package simservers when a program imports it.
var Linked Provider = absent{}

type absent struct{}

var errAbsent = errors.New(`this program was built without them: add import _ "github.com/holdfast-io/holdfast/cli/servers/virtual"`)

func (absent) Available() error            { return errAbsent }
func (absent) Find(string) (string, error) { return "", errAbsent }
func (absent) New(Config) (World, error)   { return nil, errAbsent }

// Config configures a [World].
type Config struct {
	sim.Config
	// Program is the server, as returned by [Provider.Find].
	Program string
	// Ensemble replaces it for the topology of another store.
	Ensemble Ensemble
	// MinReplicas and MaxLag are min-replicas-to-write and min-replicas-max-lag.
	MinReplicas, MaxLag int
	// PortOffset is added to all ports, to keep the addresses of two worlds apart.
	PortOffset int
	// Quorum gives each client all nodes of a Redis Cluster, as if they were independent.
	Quorum bool
	// Waiting, if not nil, is called while servers compute. An error ends the run.
	Waiting func() error
	// OnLost, if not nil, is called when a server has died or hung by itself.
	OnLost func(error)
	// OnPromoted, if not nil, is called when the sentinels announce a primary that they promoted at
	// the given time.
	OnPromoted func(old, promoted string, at time.Time)
}

// Ensemble describes the servers of a store other than Redis. They have no trace of commands.
// A value must be comparable.
type Ensemble interface {
	// WithTTL returns the ensemble for leases of that duration, or why it cannot run here. A duration that
	// the servers do not grant is a play.Refusal.
	WithTTL(time.Duration) (Ensemble, error)
	// Member returns the command line of the ith server, and its files by name.
	Member(i int, all []Addresses) (args []string, files map[string]string, err error)
	// Ready returns nil if a server serves clients. The worlds do not ask, but the field ZooKeeper of package
	// simulator offers this method to users.
	Ready(dial func(context.Context) (net.Conn, error)) error
}

// Addresses are those on which a member of an [Ensemble] may listen.
type Addresses struct{ Client, Peer, Election string }

// Nodes is what a [sim.World] and a [World] have in common.
type Nodes interface {
	cluster.Cluster
	cluster.Pauser
	cluster.Linker
	cluster.Striker
	cluster.Clocks
	cluster.ClientDrifter
	cluster.Servers
	cluster.Disconnector
	cluster.Canceller
	cluster.Evicter
	cluster.Erring
	cluster.Promoter
	cluster.Rejoiner

	Endpoints(client string) []impl.Node
	Dial(ctx context.Context, client, server string) (net.Conn, error)
	DialResource(ctx context.Context, client string) (net.Conn, error)
	WallClock(client string) func() time.Time
	OnCancel(client string, cancel func())
	Step(client string)
	Dials(clients ...string) int
	Crowded() bool
	Pending() []string
	Leftovers() []history.Server
	Unsimulated() []string
	Subscribed() bool
	Close() error
}

// World is a simulated world with real servers.
type World interface {
	Nodes
	cluster.Sharded
	cluster.Migrator
	cluster.Elector
	cluster.Led
	cluster.Witnessed
	cluster.MemoryLimiter

	Version() (product, version string)
	ServerAt(address string) string
	IsPrimary(name string) bool
	IgnoredSlots() bool
	AwaitRecovery(sleep func(time.Duration) (ended bool)) error
	Relationships() ([]history.Given, error)
	Redirects() (moved, asked int, err error)
	Replaced(old string) error
}

// The first ports. All servers have the address [cluster.SimHost].
const NodePort, SentinelPort = 7001, 26379

// NodeAddress returns the address that the ith node announces, counted from 0, in a world without a
// port offset.
func NodeAddress(i int) string { return cluster.SimAddress(NodePort + i) }

// SentinelAddress is [NodeAddress] for a sentinel.
func SentinelAddress(i int) string { return cluster.SimAddress(SentinelPort + i) }

// Topologies returns the topologies that real servers can run in virtual time.
func Topologies() []cluster.Topology {
	return append(sim.Topologies(), cluster.Sentinel, cluster.RedisCluster, cluster.Etcd, cluster.ZooKeeper)
}

// Abilities returns the abilities of a [World].
func Abilities(t cluster.Topology) []cluster.Ability {
	if t.Store() { // no fault changes its data or its replies
		can := []cluster.Ability{
			cluster.CanPauseClient, cluster.CanPauseAtStep, cluster.CanCrashClient, cluster.CanShutdown, cluster.CanCancel,
			cluster.CanJumpClient, cluster.CanCut, cluster.CanDisconnect, cluster.CanDelay,
			cluster.CanStallNode, cluster.CanKill, cluster.CanRestartKept, cluster.CanJumpClock, cluster.Ability(t),
		}
		if t.ShowsRequests() {
			can = append(can, cluster.CanStrike, cluster.CanLoseReply)
		}
		return can
	}
	can := append(sim.Abilities(t), cluster.CanExceedMemory)
	if t.Replicates() {
		can = append(can, cluster.CanDemandReplicas)
	}
	if t == cluster.RedisCluster {
		can = append(can, cluster.CanMigrate, cluster.CanCountReplicas)
	}
	return can
}
