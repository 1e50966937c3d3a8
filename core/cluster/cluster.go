// Package cluster defines what a world offers: nodes, links, clocks and clients, and the operations with
// which faults break and heal them. The worlds are implemented in its subdirectories, and the faults in
// package nemesis.
package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
)

// World is where a run executes.
type World string

// The worlds.
const (
	Sim     World = "sim"
	Process World = "process"
	// Container runs the servers in containers and the clients on this machine.
	Container World = "container"
	// External uses servers that are already running.
	External World = "external"
)

// Real reports whether the world has real servers and client processes and runs in real time.
func (w World) Real() bool { return w != Sim && w != "" }

// Topology is the arrangement of a world's nodes.
type Topology string

// The topologies. A replicated cluster offers its clients one endpoint,
// [Primary], which follows promotions.
const (
	Single      Topology = "single"
	Replicated  Topology = "replicated"
	Independent Topology = "independent"
	// Sentinel is a primary with replicas, and three sentinels that promote a replica when the primary fails.
	Sentinel Topology = "sentinel"
	// RedisCluster is three primaries that shard the keys, each with a replica.
	RedisCluster Topology = "cluster"
	// Etcd, ZooKeeper and Postgres are for non-Redis locks. Etcd and ZooKeeper have three nodes, and
	// Postgres has one.
	Etcd      Topology = "etcd"
	ZooKeeper Topology = "zookeeper"
	Postgres  Topology = "postgres"
)

// Topologies returns all topologies, in the order in which messages list them. No world supports all.
func Topologies() []Topology {
	return []Topology{Single, Replicated, Independent, Sentinel, RedisCluster, Etcd, ZooKeeper, Postgres}
}

// Replicates reports whether the topology has one primary that the other nodes follow.
func (t Topology) Replicates() bool { return t == Replicated || t == Sentinel }

// Store reports whether the topology's nodes are servers of a store other than Redis. Locks built on
// such a store run in no other topology.
func (t Topology) Store() bool { return t == Etcd || t == ZooKeeper || t == Postgres }

// ShowsRequests reports whether the topology is a store whose single requests the simulator reads, and can hit.
func (t Topology) ShowsRequests() bool { return t == Etcd || t == Postgres }

// HasLeader reports whether the topology's nodes elect a leader among themselves; see [Led].
func (t Topology) HasLeader() bool { return t == Etcd || t == ZooKeeper }

// MasterName is the name under which the sentinels monitor the primary.
const MasterName = "holdfast"

// Names of endpoints that are not nodes.
const (
	// Primary is the endpoint that clients of a replicated cluster dial.
	Primary = "primary"
	// Resource is the protected resource.
	Resource = "resource"
)

// Simulated reports whether the simulator's built-in model supports the topology. The others need real
// server programs.
func (t Topology) Simulated() bool { return t == Single || t == Replicated || t == Independent }

// Witnesses returns the number of servers without data that the topology has in addition to its nodes.
func (t Topology) Witnesses() int {
	if t == Sentinel {
		return 3 // the smallest number that keeps a majority after losing one
	}
	return 0
}

// NodeName returns the name of the i-th node, counted from 1.
func NodeName(i int) string { return fmt.Sprintf("n%d", i) }

// WitnessName returns the name of the i-th server without data (a sentinel), counted from 1.
func WitnessName(i int) string { return fmt.Sprintf("s%d", i) }

// ClientName returns the name of the i-th client, counted from 1.
func ClientName(i int) string { return fmt.Sprintf("c%d", i) }

// Link is one direction between two parties: a client and a node, a client
// and the resource, or two nodes. Requests travel on client to node, replies
// on node to client.
type Link struct{ From, To string }

func (l Link) String() string { return l.From + "->" + l.To }

// Back returns the opposite direction.
func (l Link) Back() Link { return Link{From: l.To, To: l.From} }

// CutMode is how a cut link behaves.
type CutMode string

// The modes. Dropped bytes are lost for good: a connection that lost some is
// reset when the link heals, since TCP never delivers a stream with a hole.
const (
	Drop  CutMode = "drop"  // bytes are dropped; the sender notices only by a timeout
	Reset CutMode = "reset" // connections are reset and new ones refused at once
)

// Data specifies how much data a node keeps across a restart.
type Data string

// What is left after a restart.
const (
	Keep    Data = "keep"  // everything
	Lose    Data = "lose"  // nothing
	Fsynced Data = "fsync" // what had reached the disk at the last fsync (every second), as after a loss of power
)

// Ability is a feature that a world may support. A scenario that needs an ability that its world lacks
// gets the verdict unknown, with the reason, and never passes.
type Ability string

// The abilities.
const (
	CanPauseClient Ability = "pause-client"
	CanPauseAtStep Ability = "pause-inside-acquire" // at a command, before its reply is read
	CanStallNode   Ability = "stall-node"
	CanCut         Ability = "cut"
	CanDisconnect  Ability = "disconnect"
	CanDelay       Ability = "delay"
	CanLoseReply   Ability = "lose-reply"
	CanJumpClock   Ability = "clock-jump"
	CanRateClock   Ability = "clock-rate"
	CanKill        Ability = "kill"
	CanRestartKept Ability = "restart-keep"
	CanRestartSync Ability = "restart-fsync"
	CanPromote     Ability = "promote"
	CanCrashClient Ability = "crash-client"
	CanFlush       Ability = "flush"
	CanErrorReply  Ability = "error-reply"
	CanCancel      Ability = "cancel"
	CanJumpClient  Ability = "client-clock"
	CanShutdown    Ability = "shutdown"
	CanEvict       Ability = "evict"
	CanStrike      Ability = "strike"
	CanTrack       Ability = "client-tracking" // used by some client libraries for client-side caching
	CanMigrate     Ability = "migrate-slot"
	// CanRefuseRequests is the part of CanErrorReply that needs no help from the server; see [RaisedInScripts].
	CanRefuseRequests Ability = "refuse-requests"
	// CanExceedMemory: a node has a memory limit and eviction policies. The built-in model has neither.
	CanExceedMemory Ability = "maxmemory"
	// CanCountReplicas: a primary tracks what its replicas have acknowledged, as WAIT requires.
	CanCountReplicas Ability = "replica-acks"
	// CanDemandReplicas: a primary refuses writes when it has too few replicas (min-replicas-to-write).
	CanDemandReplicas Ability = "min-replicas"
)

// ErrUnsupported means that the world does not support a fault.
var ErrUnsupported = errors.New("this world cannot do that")

// ErrImpossible matches the error of an operation that the current state of its target rules out, such as
// a flush of a dead node. The operation has had no effect. Its fault is skipped, and the run continues.
var ErrImpossible = errors.New("impossible at this moment")

// Impossible returns an error that matches [ErrImpossible], and whose text is only the formatted reason.
func Impossible(format string, args ...any) error { return impossible(fmt.Sprintf(format, args...)) }

type impossible string

func (e impossible) Error() string      { return string(e) }
func (impossible) Is(target error) bool { return target == ErrImpossible }

// Cluster is a running world. Its fault operations are in the interfaces below; a world implements those
// that correspond to its abilities.
type Cluster interface {
	World() World
	Topology() Topology
	// Nodes returns the nodes in the order n1..nN. In a replicated cluster n1 is the initial primary.
	Nodes() []string
	Clients() []string
	Abilities() []Ability
}

// Pauser pauses and resumes clients, as SIGSTOP and SIGCONT do.
type Pauser interface {
	PauseClient(ctx context.Context, client string) error
	ResumeClient(ctx context.Context, client string) error
	// CrashClient terminates a client permanently.
	CrashClient(ctx context.Context, client string) error
}

// Linker injects faults into individual links.
type Linker interface {
	Cut(ctx context.Context, l Link, mode CutMode) error
	Mend(ctx context.Context, l Link) error
	// Delay adds to the link's latency. Zero removes the delay.
	Delay(ctx context.Context, l Link, by time.Duration) error
	// LoseReply drops the reply of the nth command (counted from 1, from now
	// on) that client sends to node and whose name matches (empty matches
	// all), then closes the connection. The command itself is executed.
	LoseReply(ctx context.Context, client, node, command string, nth int) error
}

// Deed is the action that a [Strike] applies to a command.
type Deed string

// The actions. After a lost request or reply the connection is closed.
const (
	LoseRequest  Deed = "lose-request"  // never executed
	LoseReply    Deed = "lose-reply"    // executed, but the sender gets no reply
	DelayRequest Deed = "delay-request" // executed late, even if its sender has gone
	DelayReply   Deed = "delay-reply"   // executed at once, but the reply arrives late
)

// Strike is a fault that hits one command: the nth (counted from 1, from now on) that a client sends to
// a node and whose name matches. An empty name matches all. The node may be [Resource], whose requests
// have no names.
type Strike struct {
	Client, Node, Command string
	Nth                   int
	Deed                  Deed
	By                    time.Duration // length of a delay
}

// Striker injects faults into individual commands.
type Striker interface {
	Strike(ctx context.Context, s Strike) error
}

// Clocks changes a node's wall clock. Its monotonic clock is not affected.
type Clocks interface {
	JumpClock(ctx context.Context, node string, by time.Duration) error
	// RateClock makes the clock run at a multiple of real time from now on.
	RateClock(ctx context.Context, node string, rate float64) error
	// ResetClock restores the clock's real time and rate.
	ResetClock(ctx context.Context, node string) error
}

// ClientClocks changes a client's wall clock. Its monotonic clock is not affected.
type ClientClocks interface {
	JumpClientClock(ctx context.Context, client string, by time.Duration) error
}

// ClientDrifter also changes the rate of a client's wall clock.
type ClientDrifter interface {
	ClientClocks
	// DriftClientClock adds to the rate from now on: with a drift of -0.1, the clock runs ten percent slow.
	DriftClientClock(ctx context.Context, client string, drift float64) error
}

// Servers kills, restarts and stalls nodes.
type Servers interface {
	Kill(ctx context.Context, node string) error
	Restart(ctx context.Context, node string, data Data) error
	// Stall keeps a node from answering until Unstall. As under SIGSTOP, its clock keeps running and
	// requests queue up.
	Stall(ctx context.Context, node string) error
	Unstall(ctx context.Context, node string) error
	// Flush deletes all keys of a node, or its script cache only.
	Flush(ctx context.Context, node string, scriptsOnly bool) error
}

// Disconnector takes nodes off the network.
type Disconnector interface {
	// Disconnect silently drops all traffic to and from a node. The node and its clock keep running.
	// Disconnect and Reconnect do not affect links cut with [Linker.Cut].
	Disconnect(ctx context.Context, node string) error
	// Reconnect undoes Disconnect. In worlds that detach the server from a network, requests on
	// surviving connections may then be executed late. In worlds that cut links, they are lost.
	Reconnect(ctx context.Context, node string) error
}

// Canceller cancels the context of a client's current call.
type Canceller interface {
	CancelCall(ctx context.Context, client string) error
}

// Lifecycle controls how a client ends its work.
type Lifecycle interface {
	// Shutdown makes a client finish its work, close its locks and exit. With cancelContext,
	// the context of its locks ends at once.
	Shutdown(ctx context.Context, client string, cancelContext bool) error
	// CancelRelease cancels the context of a client's next release before that call begins.
	CancelRelease(ctx context.Context, client string) error
}

// Evicter deletes single keys.
type Evicter interface {
	// Evict reports whether the node had the key.
	Evict(ctx context.Context, node, key string) (bool, error)
}

// MemoryLimiter makes a server evict keys by itself.
type MemoryLimiter interface {
	// ExceedMemory puts a node over its memory limit for a moment, under a maxmemory-policy. It
	// reports whether the node evicted a key.
	ExceedMemory(ctx context.Context, node, policy string) (bool, error)
}

// Erring makes a node answer commands with an error, like a server that is out of memory, loading, busy
// or unable to persist.
type Erring interface {
	// ErrorReply puts the node in the error state named by the first word of reply, such as "OOM command
	// not allowed when used memory > 'maxmemory'.". The node returns reply for the commands that Redis
	// refuses in that state. An empty reply ends the state.
	ErrorReply(ctx context.Context, node, reply string) error
}

// RaisedInScripts reports whether an error reply also refuses commands inside a script, which only
// the server itself can do.
func RaisedInScripts(reply string) bool {
	word, _, _ := strings.Cut(reply, " ")
	return word == "OOM" || word == "READONLY" || word == "MISCONF" || word == "NOREPLICAS"
}

// Promoter makes a replica the primary, for replicated clusters.
type Promoter interface {
	// PrimaryNode returns the node that clients currently reach.
	PrimaryNode() string
	Promote(ctx context.Context, node string) error
}

// Rejoiner ends the split brain that a promotion leaves if the old primary is still running.
type Rejoiner interface {
	// Rejoin makes a node a replica of the current primary, unless it is the primary. A node that is
	// down or stalled becomes one when it is back.
	Rejoin(ctx context.Context, node string) error
}

// Deposition is the way in which a replica in a Redis Cluster replaces a running primary.
type Deposition string

// The options of CLUSTER FAILOVER.
const (
	Force    Deposition = "force"    // the other primaries vote; the old one is not asked
	Takeover Deposition = "takeover" // there is no vote
)

// Sharded is a Redis Cluster, whose keys are spread over several primaries.
type Sharded interface {
	// Shard returns the node that serves the lock's slot, and its replicas.
	Shard(ctx context.Context) (primary string, replicas []string, err error)
	// Depose makes a replica the primary of its shard, unless other faults keep it from getting the votes.
	Depose(ctx context.Context, replica string, how Deposition) error
}

// Migrator moves the slot of the lock from one primary of a Redis Cluster to
// another, a step at a time: open, move as often as needed, close.
type Migrator interface {
	// Shards returns the nodes that serve slots, in order.
	Shards(ctx context.Context) ([]string, error)
	OpenSlot(ctx context.Context, from, to string) error
	MoveKeys(ctx context.Context, from, to string) error
	CloseSlot(ctx context.Context, from, to string) error
}

// Elector is a cluster whose nodes may elect a new primary on their own. The caller cannot choose which.
type Elector interface {
	// Elects reports whether they do so in this cluster's topology.
	Elects() bool
}

// Led is a cluster in a topology that has a leader.
type Led interface {
	// Leader returns the responding node that leads in the latest term. During an election the error
	// matches [ErrImpossible].
	Leader(ctx context.Context) (string, error)
}

// Witnessed is a cluster that may have servers without data.
type Witnessed interface {
	// Witnesses returns them in the order s1..sN. Most topologies have none.
	Witnesses() []string
}
