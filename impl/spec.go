package impl

import (
	"context"
	"slices"
	"time"
)

// The abilities that a lease may have, as listed in [Spec.Abilities].
const (
	AbilityFence  = "fence"  // Fencer
	AbilityExtend = "extend" // Extender
	// AbilityExtendFor is [ExtenderFor].
	AbilityExtendFor = "extend-for"
	AbilityUntil     = "until" // Validity
	AbilityLost      = "lost"  // LossNotifier
	// AbilityRenews has no method. It means that the lock renews its leases while their holders
	// work.
	AbilityRenews = "renews"
)

// Kind is what a lock grants, which determines the workloads and checks that apply to it.
type Kind string

// The kinds of lock. The zero value is a mutex.
const (
	KindMutex     Kind = ""          // one holder
	KindRW        Kind = "rw"        // readers, or one writer: [RWLock]
	KindSemaphore Kind = "semaphore" // as many holders as it has permits: [Semaphore]
)

// String returns the name of the kind.
func (k Kind) String() string {
	if k == KindMutex {
		return "mutex"
	}
	return string(k)
}

// NeedClientTracking, in [Spec.Needs], requires a server that supports CLIENT TRACKING and
// pushes invalidation messages.
const NeedClientTracking = "client-tracking"

// NeedReplicas, in [Spec.Needs], requires a primary that tracks the progress of its replicas.
const NeedReplicas = "replica-acks"

// NeedDelex, in [Spec.Needs], requires the command DELEX of Redis 8.4. That depends on the version of a
// server, so a run finds it out once its servers have started.
const NeedDelex = "delex"

// Spec describes a lock: its constructor, its abilities, and its author's claims. The checks
// use it to interpret a history.
type Spec struct {
	Name  string
	About string // one sentence, without a final period
	New   New    `json:"-"`
	// File is the path of the lock's adapter file, if it has one. The lock then runs as a separate
	// program, which takes time to start.
	File string
	// Prepare starts those programs, before virtual time begins, for a simulated run that will
	// construct the given number of locks. It is nil for a lock that cannot run as a separate program.
	Prepare func(ctx context.Context, locks int) error `json:"-"`
	// NeedsProcesses is why each simulated client of a Go lock must be a separate program. If it is empty, they
	// are that only in the runs that cannot do without.
	NeedsProcesses string
	// Package is the package that implements the lock, for when New is only a wrapper around its
	// constructor.
	Package string

	// Granted asks the servers which lease duration they grant when the environment's TTL is
	// requested. It is nil if the store grants exactly what is requested.
	Granted func(context.Context, Env) (time.Duration, error) `json:"-"`

	// Store is the system that stores the lock: Redis if empty, otherwise one of the stores named
	// in the catalogue.
	Store string

	// Topology, if not empty, is the Redis topology that the lock is deployed on. It replaces that
	// of every scenario.
	Topology string

	// Nodes, if not zero, is the number of nodes that a quorum lock is deployed on. It replaces that of every built-in
	// scenario. HasFixedNodes means that the lock ignores any further nodes, so no run can have another number.
	Nodes         int  `json:",omitempty"`
	HasFixedNodes bool `json:",omitempty"`

	// ClientMode is sentinel or cluster for a lock file whose client runs in that mode, and
	// therefore on no other topology.
	ClientMode string

	// NeedsServers means that the lock's author has asked for real servers, because the simulator
	// cannot run its code.
	NeedsServers bool

	// Untestable, if set, is why no run of the lock can have a verdict.
	Untestable string `json:",omitempty"`

	// Kind is the kind of lock; the default is a mutex.
	Kind Kind

	// Permits is the number of permits of a semaphore, and 0 for any other lock.
	Permits int
	// Needs lists the features that a world must have to run the lock. In a world that lacks one,
	// the result is unknown, with that feature as the reason.
	Needs []string

	// KeyPrefix precedes the lock's name in its key. Fencing counters use separate keys, with
	// another prefix and no TTL.
	KeyPrefix string

	// Beside lists the prefixes of the lock's auxiliary keys.
	Beside []Key

	// DeclaredKeys are the keys whose contents decide who holds the lock, with [NamePlaceholder]
	// for its name. If there are none, the checks infer them from the server trace.
	DeclaredKeys []string

	// IgnoresName means that the lock was seen to use the same keys under two names.
	IgnoresName bool `json:",omitempty"`

	// Abilities lists the abilities of the lock's leases: a subset of the Ability constants.
	Abilities []string

	// Promises are the author's claims, not measured results.
	Promises Promises

	// Drift is the fraction of the TTL that the lock subtracts from its guarantee to allow for
	// clock drift.
	Drift float64

	// Waits is how long Acquire promises to wait for the lock to become free; 0 means no promise.
	Waits time.Duration

	// MinHold is how long the lock stays taken after it is acquired, even if it is released sooner.
	MinHold time.Duration
	// FixedTTL, if positive, is the TTL of a lock that ignores [Env.TTL]. Every run uses it.
	FixedTTL time.Duration

	// SilentRelease means that release returns no result, so a nil error from the wrapper carries
	// no information.
	SilentRelease bool

	// UncheckedRelease means that a quorum lock's release asks every node and ignores the replies, as the published
	// Redlock does. Unlike with SilentRelease, its success still means that it has asked.
	UncheckedRelease bool
	// OneCall means that a lock object handles one call at a time, so a client's threads cannot
	// share it.
	OneCall bool
	// IsManager means that the lock is a [Manager].
	IsManager bool

	// WallClock means that the lock reads the time of day only from [Env.WallClock], so client
	// clock jumps affect it.
	WallClock bool

	// SendsClock names a command, with its source line if that is known, in which the lock sends
	// the time of day to a server. It is empty if no such command was seen.
	SendsClock string

	// SkewsInProcess means that such a lock runs as a separate program whenever a client's clock jumps.
	SkewsInProcess bool

	// Sessions means that the lock queries its connection IDs, typically to use them as owner
	// identities.
	Sessions bool

	// Quorum means that the lock needs several independent nodes.
	Quorum bool

	// Retries and Tokens mean that the lock honors [Env.Retries] and [Env.Token].
	Retries, Tokens bool

	// Fair means that the lock promises to grant in arrival order.
	Fair bool

	// Unsafe explains in one sentence why the lock is known to be unsafe even without an injected
	// bug. It is empty otherwise.
	Unsafe string

	// Mutant means that the lock has one deliberate flaw. TwinOf names the lock without that flaw.
	Mutant bool
	TwinOf string
	// Severity is that of a mutant's worst confirmed finding that its twin lacks: "bug", "availability" or "limit".
	// It is "none" if there is no such finding, and empty for other locks.
	Severity string

	// Weaknesses lists the known weaknesses, each followed in parentheses by a scenario that
	// demonstrates it.
	Weaknesses []string
}

// Simulated reports whether the simulator can run the lock.
func (s Spec) Simulated() bool { return s.Store == "" && !s.NeedsServers }

// CanUseProcesses reports whether it is a Go lock whose simulated clients can be separate programs.
func (s Spec) CanUseProcesses() bool { return s.File == "" && s.Prepare != nil }

// SeesClockJumps reports whether a jump of a client's clock can affect the lock.
func (s Spec) SeesClockJumps() bool { return s.WallClock || s.SkewsInProcess }

// Promises are the claims of a lock's author, each in a word or two.
type Promises struct {
	AtomicCheckAndSet    string
	Reentrant            string
	RenewsItself         string
	SurvivesNodeLoss     string
	NeverDeletesAnothers string
	GCPauseTolerance     string
}

// Variant returns a copy of the spec with a new name, modified by the given function.
func (s Spec) Variant(name string, change func(*Spec)) Spec {
	v := s
	v.TwinOf, v.Name, v.Weaknesses = s.Name, name, slices.Clone(s.Weaknesses)
	change(&v)
	return v
}
