// Package nemesis injects faults according to a plan. It defines the faults, the triggers that
// start them, and the driver that injects and heals them.
//
// A fault is a plain value. Its Inject method returns an Effect that includes the function to
// heal it, so exactly what was done is undone, even if a target such as "the holder" has
// changed since. Faults use only the operations of package cluster and work in every world
// that supports them. Faults that overlap on a target combine by one rule, in combine.go.
//
// # Healing
//
// The faults flush, evict, cancel and cancel-release are instantaneous. The faults crash, shutdown, lose-reply and
// strike are never healed, so the last two can meet their command in the final phase. A failover without "for" is never
// healed either, except in the topology sentinel. A fault that never meets its command counts as skipped, and so does
// an eviction that evicts nothing.
//
// In sentinel and cluster, the servers elect the new primary, except with "mode: takeover". On etcd and ZooKeeper, a
// failover is a kill of the leader, or with "alive" a partition between the leader and its followers. A fault that aims
// at the leader during an election is skipped.
//
// After all faults have healed, the final phase waits until the replicas are in sync and the servers agree on their
// primaries, unless a failover is never healed. Data that was sent over a slow link stays delayed after healing.
//
// # Overlapping faults
//
// A node that is down and stalled is down, and is stalled again as soon as it has restarted. A cut that resets outranks
// one that drops, and the newest error reply outranks the others. A clock fault, a cut, a disconnection or an error
// reply can start while its node is down, and is in effect when the node is back.
//
// # Single commands
//
// The faults strike and lose-reply count the commands from one client to one node, over all its connections. On etcd
// and PostgreSQL, a trigger on a command fires when the request arrives.
//
//   - HELLO and CLIENT do not count. Nor do AUTH and SELECT on an existing server, whose address may cause them.
//   - The commands of a transaction count at its EXEC, and a fault on one of them hits the whole transaction.
//   - After a lost request or reply, the connection is closed. The earlier replies of a pipeline arrive, and its later
//     commands are not executed. After a delayed one, they wait. A delayed request executes even if its sender is gone.
//   - If two faults meet one command, the first applies, and both are spent.
//   - On real servers, the client's proxy counts a command when it forwards it. So the fault is skipped if it starts
//     while the node is stalled or its container is disconnected, because requests may then be waiting beyond the
//     proxy.
//
// # Error replies
//
// The fault error-reply rejects the commands that Redis rejects in the corresponding state:
//
//	OOM                                commands that may allocate memory
//	READONLY, MISCONF, NOREPLICAS      writes
//	LOADING, BUSY, MASTERDOWN, NOAUTH  nearly all commands
//	CLUSTERDOWN                        commands on keys
//	NOSCRIPT                           EVALSHA
//	any other                          commands on keys, and all scripts
//
// # Writing a fault
//
// The What of an [Effect] appears in histories and reports, so it must make sense alone. The checks read only its
// Params. If Inject fails, it must undo any partial effect, and the run fails. If the error is a cluster.Impossible,
// the fault is skipped instead.
//
//   - Parameters are fields with yaml tags, and durations have the type [Span]. The [Scene] resolves selectors.
//     checkFault in scenarios/targets.go validates the parameters.
//   - Heal is called once, even after Ctrl-C. If it returns a cluster.Impossible, it is called again later. Over heals
//     the fault at once.
//   - A lasting state must combine with other faults, which know nothing of what a fault does to the world directly. So
//     pass the scene to a built-in fault, or add an impairment with impairNodes or impairLinks. A new kind of state needs its
//     rule in combine.go, and a row in internal/testkit/faultpairs/kinds.go.
//   - A new operation needs a method and an ability in core/cluster/cluster.go, and an implementation in
//     internal/world/sim and, if possible, internal/world/process. In a world without the ability, the run is unknown.
//
// To add a fault, write a struct with the three methods of [Fault], like Bounce in bounce_test.go, and add it to
// [Kinds]. In scenarios/scenario.schema.json, add its object next to "flush", and its name to the oneOf below that.
// Give it a family in core/family, or it counts as "other". The tests of this package and of package scenarios fail
// until the fault is complete.
//
// It may import impl, and all that impl may import.
package nemesis
