// Package history defines the record of one run: client calls and their results, injected and
// healed faults, commands executed by the servers, and accesses to the protected resource. The
// history is the only input of the checks, so a stored history can be checked again without
// running anything.
//
// The package contains the recorder and the codec, and does not depend on locks, worlds or
// checks. See package checker for the analysis.
package history

import (
	"slices"
	"time"
)

// Schema names the format of a history file.
const Schema = "holdfast/history/v1"

// Header is the first line of a history file. It holds everything that the checks need besides
// the events.
type Header struct {
	Schema string `json:"schema"`
	// Events is the number of events that follow in the file, or 0 if the writer did not know. It
	// describes the file, not the run, and is 0 in a decoded header.
	Events   int    `json:"events,omitempty"`
	Scenario string `json:"scenario"`
	Lock     string `json:"lock"`
	// Resource is "plain", "guarded", "checked" or "issuing".
	Resource string `json:"resource"`
	// ResourceStorage is the address of the resource's database, without any password. It is empty
	// if the resource was in memory.
	ResourceStorage string `json:"resource_store,omitempty"`
	World           string `json:"world"`
	Topology        string `json:"topology"`
	Nodes           int    `json:"nodes"`
	// Quorum is the number of nodes that must hold a token. 0 means a majority of independent
	// nodes, or one node in other topologies. A lock that uses only one of five nodes has a quorum
	// of 1.
	Quorum int `json:"quorum,omitempty"`
	// Given describes the nodes of a quorum lock and their relationships before the run. It is
	// empty if they were not queried.
	Given []Given `json:"given,omitempty"`
	// Moved and Asked count the MOVED (permanent) and ASK (single-command) redirections of a Redis
	// Cluster.
	Moved   int    `json:"moved,omitempty"`
	Asked   int    `json:"asked,omitempty"`
	Clients int    `json:"clients"`
	Seed    uint64 `json:"seed"`
	// TTL is the duration of every lease, in nanoseconds.
	TTL time.Duration `json:"ttl_ns"`
	// AskedTTL is the requested TTL, if the service granted a different one. TTL is then the
	// granted duration.
	AskedTTL time.Duration `json:"asked_ttl_ns,omitempty"`
	// OtherTTL means that holders extended their leases by a duration other than TTL, or that the lock was built
	// with an invalid one. The lock may refuse either.
	OtherTTL bool `json:"other_ttl,omitempty"`
	// Drift is the fraction of the TTL that the lock subtracts from its guarantee for clock drift:
	// 0.01 is one percent.
	Drift float64 `json:"drift,omitempty"`
	// Kind is what the lock grants: "" for a mutex, "rw" for readers or one
	// writer, "semaphore" for as many holders as it has Permits.
	Kind    string `json:"kind,omitempty"`
	Permits int    `json:"permits,omitempty"`
	// Reentrant means that the lock promises that a thread holding it may acquire it again. It is
	// set only in runs that try this.
	Reentrant bool `json:"reentrant,omitempty"`
	// Waits is how long the lock promises to wait for the holder to release; 0 means no promise.
	Waits time.Duration `json:"waits_ns,omitempty"`
	// MinHold is how long the lock promises to stay taken after it is acquired, even if it is
	// released sooner.
	MinHold time.Duration `json:"min_hold_ns,omitempty"`
	// Keys are the keys that were declared to be the lock. If there are none, the checks infer them.
	Keys []string `json:"keys,omitempty"`
	// SilentRelease means that the lock's release returns no result.
	SilentRelease bool `json:"silent_release,omitempty"`
	// Strict means that each command of the run belongs to a known call, because its workload has no threads, no
	// nesting and no repeated calls. The checks can then demand an exact answer.
	Strict bool `json:"strict,omitempty"`
	// Traced means that the world recorded every command on a key, so anything absent from the server trace
	// did not happen. Only the simulator guarantees this.
	Traced bool `json:"traced,omitempty"`
	// Subscribed means that the lock used subscriptions and no keys, so that it is held by a
	// connection. Only the simulator detects this.
	Subscribed bool `json:"subscribed,omitempty"`
	// Untraced lists up to ten keys that the trace omits. Only older histories have any.
	Untraced []string `json:"untraced,omitempty"`
	// Requests has, for each client, the times at which it sent something to the servers of a store that has no
	// trace. Only the runs of a search within bounds have them, and those are not stored.
	Requests map[string][]int64 `json:"requests,omitempty"`
	// Unsimulated lists the requests that the simulated servers do not support, such as "CLIENT
	// PAUSE". With a real server, the run might have gone differently.
	Unsimulated []string `json:"unsimulated,omitempty"`
	// Abilities lists the abilities of the lock's leases: fence, extend, until and lost; renews if
	// the lock promises to renew them while their holders work; and fair if it promises to grant
	// in arrival order.
	Abilities []string `json:"abilities"`
	// LivenessBound is the time within which a free lock must be granted to a live waiter after
	// all faults have healed.
	LivenessBound time.Duration `json:"liveness_bound_ns"`
	// MinReplicas is the nodes' min-replicas-to-write, and MaxLag their
	// min-replicas-max-lag in seconds.
	MinReplicas int `json:"min_replicas,omitempty"`
	MaxLag      int `json:"max_lag_s,omitempty"`
	// Random lists the families of the random nemesis that the world could inject, such as "clock,pause", or is
	// [NoFamily] or [NoFault]. It is empty if the run had no random nemesis.
	Random string `json:"random,omitempty"`
	// Stopped is why the run was stopped before its scenario ended. The events up to there are complete.
	Stopped string `json:"stopped,omitempty"`
	// Void is the reason why no verdict can be drawn from the history: something failed that was
	// not under test. It is normally empty.
	Void string `json:"void,omitempty"`
	// Coverage is what the run must exercise for its result to be conclusive.
	Coverage Coverage          `json:"coverage"`
	Versions map[string]string `json:"versions,omitempty"`
}

// NoFamily is the [Header.Random] of a run whose world could inject none of the selected families.
const NoFamily = "none"

// NoFault is the [Header.Random] of a run within bounds that allow no fault.
const NoFault = "no-fault"

// Given describes one of the nodes given to a quorum lock, as reported by the node itself.
type Given struct {
	Node string `json:"node"`
	// Copies is the node that it replicates; empty for a primary.
	Copies string `json:"copies,omitempty"`
	// Cluster identifies the Redis Cluster that the node belongs to. It is empty for a standalone
	// node.
	Cluster string `json:"cluster,omitempty"`
}

// Replicates reports whether the topology has one primary that the other nodes replicate.
func (h *Header) Replicates() bool { return h.Topology == "replicated" || h.Topology == "sentinel" }

// Has reports whether the lock's leases have the given ability.
func (h *Header) Has(ability string) bool {
	return slices.Contains(h.Abilities, ability)
}

// The kinds of lock, as used in [Header.Kind]. A mutex is the empty string.
const (
	KindRW        = "rw"
	KindSemaphore = "semaphore"
)

// Coverage holds the minimum that a run must exercise to be conclusive.
type Coverage struct {
	// AcquiresBefore, AcquiresDuring and AcquiresAfter count successful
	// acquires before the first fault starts, while one is active, and after
	// the last one has healed. In a run without faults all count as before.
	AcquiresBefore int `json:"acquires_before,omitempty"`
	AcquiresDuring int `json:"acquires_during,omitempty"`
	AcquiresAfter  int `json:"acquires_after,omitempty"`
	// Contention requires that at least one acquire was refused or had to wait while another
	// client held the lock.
	Contention bool `json:"contention,omitempty"`
	// FaultOverlapsOp requires that a fault was active during a client's operation or hold.
	FaultOverlapsOp bool `json:"fault_overlaps_op,omitempty"`
	// Outlived requires that a holder stayed in its critical section for longer than the TTL.
	Outlived bool `json:"outlived,omitempty"`
	// LateAnswer requires that an acquire returned after the lease that it was granted had
	// expired.
	LateAnswer bool `json:"late_answer,omitempty"`
	// Redirects requires that Redis Cluster nodes redirected clients with both MOVED and ASK.
	Redirects bool `json:"redirects,omitempty"`
}

// Event is one line after the header. Exactly one of the seven parts is set.
type Event struct {
	// T is nanoseconds since the start of the run on its monotonic clock
	// (virtual time in the simulator).
	T        int64     `json:"t"`
	Op       *Op       `json:"op,omitempty"`
	Nemesis  *Nemesis  `json:"nemesis,omitempty"`
	Server   *Server   `json:"server,omitempty"`
	Resource *Resource `json:"resource,omitempty"`
	Stall    *Stall    `json:"stall,omitempty"`
	Entry    *Entry    `json:"entry,omitempty"`
	Request  *Request  `json:"request,omitempty"`
}

// Type is the type of a client event, as in Jepsen.
type Type string

// The event types. A note is a standalone event that is not part of a call, such as a loss
// notification.
const (
	Invoke Type = "invoke"
	OK     Type = "ok"   // it happened
	Fail   Type = "fail" // it did not happen
	Info   Type = "info" // it may have happened, or may still
	Note   Type = "note"
)

// The client ops and notes.
const (
	Acquire = "acquire"
	Release = "release"
	Extend  = "extend"
	Read    = "read"  // read of the protected resource
	Write   = "write" // write to the protected resource

	// Notes.
	Lost    = "lost"    // the holder received the loss notification: its belief ends
	Check   = "check"   // the holder checked whether its lease is still valid; Until is the result
	Abandon = "abandon" // the holder found its lease expired and stopped without writing
	Renewal = "renewal" // the holder checked and found that renewal had failed; Code and Error give the reason
	Worked  = "worked"  // the holder finished its work and is about to check and write
	Crash   = "crash"   // the client crashed
	Phase   = "phase"   // the run entered the phase named in Error
)

// The acquire modes of a read-write lock.
const (
	Reading = "read"
	Writing = "write"
)

// Final is the phase in which all faults have healed and liveness is checked.
const Final = "final"

// Op is one event of a client.
type Op struct {
	// Process is a sequential thread of operations. It is not used again after an info event.
	Process int `json:"process"`
	// Client is the OS process, real or simulated, that runs the thread.
	Client string `json:"client"`
	F      string `json:"f"`
	Type   Type   `json:"type"`
	Lock   string `json:"lock,omitempty"`
	// Thread numbers the threads of a client from 0; they share its lock objects. Unlike Process,
	// it does not change after an unknown outcome.
	Thread int `json:"thread,omitempty"`
	// Mode is the mode of an acquire on a read-write lock.
	Mode string `json:"mode,omitempty"`
	// Acq numbers acquisitions from 1. It is assigned when the acquire is invoked and appears on
	// every event of that acquisition.
	Acq int `json:"acq,omitempty"`
	// Fence is the fencing token of the acquisition, if the lock has one.
	Fence *uint64 `json:"fence,omitempty"`
	// Until is the expiry time reported to the holder, in nanoseconds since the start of the run.
	Until *int64 `json:"until,omitempty"`
	// Deadline is set on an invoke event: the time by which the caller expects the call to return,
	// in nanoseconds since the start of the run.
	Deadline *int64 `json:"deadline,omitempty"`
	// Version is the version read (on read ok), the version that the writer had read (on write
	// invoke), or the version written (on write ok).
	Version *int64 `json:"version,omitempty"`
	// Code is the class of the error, Error its text.
	Code  string `json:"code,omitempty"`
	Error string `json:"error,omitempty"`
	// Running, on a completion, means that the lock's code is still executing this call or an
	// earlier one.
	Running bool `json:"running,omitempty"`
	// Notified, on a successful release, means that the lease reported a loss during the call.
	Notified bool `json:"notified,omitempty"`
	// Retried, on the completion of a release, means that the caller released again after an error.
	Retried bool `json:"retried,omitempty"`
}

// Nemesis records the start or the end of a fault.
type Nemesis struct {
	// ID pairs a start with its end.
	ID int `json:"id"`
	// Fault is the kind: pause, cut, partition, clock, ...
	Fault string `json:"fault"`
	// Phase is "start" or "stop", or for a fault that did not happen "never" or "skipped". An
	// instantaneous fault, such as a clock jump, has only a start event until it is healed.
	Phase string `json:"phase"`
	// On lists the affected nodes, clients or links.
	On []string `json:"on,omitempty"`
	// Deed is what a strike fault does to its command.
	Deed string `json:"deed,omitempty"`
	// Params is set on a start. For an older history, see [Nemesis.Migrated].
	Params *Params `json:"params,omitempty"`
	// What describes the fault for humans, such as "2 TTL forward".
	What string `json:"what,omitempty"`
	// Why is the trigger that fired.
	Why   string `json:"why,omitempty"`
	Error string `json:"error,omitempty"`
	// Took is how long the injection took, in nanoseconds. The event is recorded at the end, and
	// the fault may have taken effect at any time during the injection: killing a container takes
	// about half a second. On a stop, it is how long a restart without data took.
	Took int64 `json:"took,omitempty"`
}

// Phases of a nemesis event.
const (
	Start = "start"
	Stop  = "stop"
	// Never is recorded once for a fault whose trigger did not fire.
	Never = "never"
	// Skipped is recorded once for a fault that was impossible when its trigger fired, such as a
	// failover without a live replica. What has the reason. The fault has had no effect.
	Skipped = "skipped"
)

// Promotion is the fault kind for a promotion that the nodes decided on themselves. It is
// instantaneous, is recorded at the time of the promotion, and names the old and the new
// primary.
const Promotion = "promotion"

// Server is one command that a node executed on a lock's key, or an expiry.
type Server struct {
	Node string `json:"node"`
	// Clock is the node's own wall clock in nanoseconds, counted from the
	// wall-clock time at which the run started.
	Clock int64 `json:"clock"`
	// Client is the sender. It is empty for expiries, replication and the harness.
	Client string `json:"client,omitempty"`
	// Cmd is the command in uppercase (EVAL or EVALSHA for scripts), or one of the pseudo commands
	// below.
	Cmd string `json:"cmd"`
	Key string `json:"key"`
	// Reply is a summary of the reply: OK, nil, an integer, or the error.
	Reply string `json:"reply,omitempty"`
	// Owner identifies the token in the key after the command, by an alias that is consistent
	// throughout the history: "c1#2" is the second token that client c1 wrote. It is empty if the
	// key does not exist, except that [Expired] may name the last owner.
	Owner string `json:"owner,omitempty"`
	// PTTL is the key's remaining TTL after the command, in milliseconds: -1 if it has no expiry,
	// -2 if it does not exist.
	PTTL int64 `json:"pttl"`
	// Value is the value of a fencing counter or other counter, which has no owner.
	Value string `json:"value,omitempty"`
	// Compares is true if the command compares the key's value before it writes, as DELEX with IFEQ does.
	Compares bool `json:"compares,omitempty"`
	// Contents has the values or scores in a small key, if the world was asked for them. They may be secret, and
	// are never stored.
	Contents string `json:"-"`
	// Expiring has the fields of a hash whose TTL is PTTL, each quoted, if that is not the TTL of the key itself.
	// It is never stored either.
	Expiring string `json:"-"`
	// ScriptFields has the fields of a hash that a script has named, each quoted, if the world was asked for
	// contents. It is never stored either.
	ScriptFields string `json:"-"`
}

// Pseudo commands of the server trace.
const (
	Expired  = "expired"  // the key expired
	Lostkeys = "lost"     // the key was lost in a crash, a flush or a promotion
	Promoted = "promoted" // the node became the primary; one event per key it has
	Left     = "left"     // the key still existed when the run ended
	Moved    = "moved"    // the key migrated to this node with its slot
)

// Resource is a read or a write as it arrived at the protected resource.
type Resource struct {
	Client  string  `json:"client"`
	Process int     `json:"process"`
	Acq     int     `json:"acq"`
	F       string  `json:"f"`
	Fence   *uint64 `json:"fence,omitempty"`
	// Seen is the version that the writer had read.
	Seen int64 `json:"seen"`
	// Version is the resource's version after the event.
	Version int64 `json:"version"`
	// Before is the version before a write.
	Before  int64 `json:"before"`
	Applied bool  `json:"applied"`
	// Refused is the reason why a write was not applied.
	Refused string `json:"refused,omitempty"`
}

// Stall is an interval, starting at the event's T, in which the machine did not schedule a
// participant that had work to do. It is unintentional: an injected pause is a [Nemesis]
// event, not a stall.
type Stall struct {
	// On is the participant: a client, a node, or [Harness].
	On string `json:"on"`
	// For is the length of the interval, and Lost is how much of it the participant spent waiting:
	// all of it if the participant was frozen, or many short waits on an overloaded machine.
	For  time.Duration `json:"for_ns"`
	Lost time.Duration `json:"lost_ns"`
	// Longest is the longest single wait.
	Longest time.Duration `json:"longest_ns"`
}

// Harness is the process that hosts the proxies between clients and nodes, and the protected
// resource. Every client call passes through it.
const Harness = "holdfast"

// History is a whole run in memory.
type History struct {
	Header Header
	Events []Event
}

// String returns the event as a JSON line, for use in messages.
func (e Event) String() string { return string(appendEvent(nil, &e)) }

// Exited is the Error of a [Crash] note for a client that has shut down gracefully.
const Exited = "exited"
