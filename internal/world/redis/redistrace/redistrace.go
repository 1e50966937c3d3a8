// Package redistrace derives the server trace of a real Redis node from its MONITOR output and
// keyspace notifications. It is used for servers in real time and in virtual time. The caller owns
// the connection and the clock.
package redistrace

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/world/redis/hashfields"
	"github.com/holdfast-io/holdfast/internal/world/redis/keyspace"
	"github.com/holdfast-io/holdfast/internal/world/redis/redisadmin"
	"github.com/holdfast-io/holdfast/internal/world/redis/resp"
)

// Subscribe starts the stream on a new connection; its last reply is OK. With RESP3, commands and
// notifications share one connection and therefore one order.
const Subscribe = "HELLO 3\r\nPSUBSCRIBE __keyevent@*__:*\r\nMONITOR\r\n"

// Trace is the state that the nodes of a run share. It is safe for concurrent use.
type Trace struct {
	// LockNames are the names of the locks, and LockKeys their own keys, if those are known.
	LockNames, LockKeys []string
	Topology            cluster.Topology
	// WriterTimeout is how long a replicated token waits for the stream of the primary to name
	// its writer. It is 0 if the streams are read in the order of execution.
	WriterTimeout time.Duration
	// NumericTokens makes a number a token unless it was incremented, as in the built-in model.
	NumericTokens bool
	// Contents adds [history.Server.Contents] to the events.
	Contents bool

	owners      owners
	keyNames    cluster.KeyNames
	tracker     hashfields.Tracker
	trackerOnce sync.Once
}

// Source connects a [Node] to its world.
type Source interface {
	// Sender returns the client that sent a command, if any, and whether holdfast itself did.
	Sender(c keyspace.Command) (client string, own bool)
	// IsReplica reports whether the node is a replica.
	IsReplica() bool
	// Emit receives an event without its node and clock, and the time on the node's clock.
	Emit(ev history.Server, at time.Time)
}

// Node interprets the stream of one node. It is not safe for concurrent use.
type Node struct {
	// Keys is what the node is known to hold.
	Keys keyspace.Space
	// Positions locates the keys among the arguments of commands.
	Positions map[string]keyspace.Positions

	trace   *Trace
	source  Source
	notices []keyspace.Notice // not yet attributed to a command
	backlog *backlog          // nil once the stream has caught up with the snapshot
	script  *script           // a script whose commands may still follow
	ended   *script           // the previous one
	waiting []waiter
}

// NewNode returns the interpreter for an empty node.
func (t *Trace) NewNode(source Source) *Node {
	return &Node{trace: t, source: source, Keys: keyspace.Space{}}
}

// Positions returns the value of [Node.Positions] for a server.
func Positions(ctx context.Context, c redisadmin.Conn) (map[string]keyspace.Positions, error) {
	reply, err := c.Do(ctx, "COMMAND").Slice()
	return keyspace.ParsePositions(reply), err
}

// emit reports the state of one key after a command. calls are the commands of a script.
func (n *Node) emit(
	c keyspace.Command, client string, id keyspace.ID, k *keyspace.Key, reply string, calls ...[]string,
) {
	ev := history.Server{Client: client, Cmd: c.Name, Reply: reply}
	_, ev.Compares = resp.Comparand(c.Name, c.Args)
	if c.Args != nil && !keyspace.IsScript(c.Name) {
		calls = [][]string{c.Args}
	}
	if n.emitParts(ev, c.Shown, id, k, calls) {
		return
	}
	ev.Key, ev.PTTL, ev.Contents = n.trace.keyNames.Of(id.DB, id.Name), k.PTTL(c.Shown), n.trace.contents(k)
	ev.Owner, ev.Value = n.trace.describe(id, k, client)
	n.source.Emit(ev, c.Shown)
}

// emitPseudo reports a key under a pseudo command such as [history.Expired].
func (n *Node) emitPseudo(cmd string, at time.Time, id keyspace.ID, k *keyspace.Key) {
	n.emit(keyspace.Command{Name: cmd, Shown: at}, "", id, k, "")
}

// ReportAll reports every key that has not expired, under a pseudo command.
func (n *Node) ReportAll(cmd string, now time.Time) {
	for _, id := range keyspace.SortedKeys(n.Keys) {
		n.reportExpiredFields(id, now)
		if k := n.Keys[id]; k != nil && !k.Over(now) {
			n.emitPseudo(cmd, now, id, k)
		}
	}
}

// Demoted reports that a primary has become a replica, and so gives up its keys.
func (n *Node) Demoted(now time.Time) {
	for _, id := range keyspace.SortedKeys(n.Keys) {
		delete(n.Keys, id)
		n.emitPseudo(history.Lostkeys, now, id, nil)
	}
}

// PromotedInCluster reports those of the given keys that a new primary serves, whether it has them
// or not: a key that was lost with the old primary is lost even if nobody asks for it.
func (n *Node) PromotedInCluster(self redisadmin.Member, keys []string, now time.Time) {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(keys, n.trace.LockKeys)))) {
		if !self.Serves(redisadmin.Slot(name)) {
			continue
		}
		id := keyspace.ID{Name: name} // a cluster has one database
		k := n.Keys[id]
		if k != nil && k.Over(now) {
			k = nil
		}
		n.emitPseudo(history.Promoted, now, id, k)
	}
}

// KeyNames returns the names of the keys that the node holds.
func (n *Node) KeyNames() (names []string) {
	for id := range n.Keys {
		names = append(names, id.Name)
	}
	return names
}
