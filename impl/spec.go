package impl

import (
	"context"
	"slices"
	"time"
)

// The abilities that a lease may have, as [Spec.Abilities] names them.
const (
	AbilityFence  = "fence"  // Fencer
	AbilityExtend = "extend" // Extender
	// AbilityExtendFor is [ExtenderFor].
	AbilityExtendFor = "extend-for"
	AbilityUntil     = "until" // Validity
	AbilityLost      = "lost"  // LossNotifier
	// AbilityRenews is no method: the lock keeps its leases while their holders work.
	AbilityRenews = "renews"
)

// Kind says what a lock grants, and so which workloads and checks it is for.
type Kind string

// The kinds of lock. The zero value is a mutex.
const (
	KindMutex     Kind = ""          // one holder
	KindRW        Kind = "rw"        // readers, or one writer: [RWLock]
	KindSemaphore Kind = "semaphore" // as many holders as it has permits: [Semaphore]
)

// String is the kind's word.
func (k Kind) String() string {
	if k == KindMutex {
		return "mutex"
	}
	return string(k)
}

// NeedClientTracking in [Spec.Needs]: a server that has CLIENT TRACKING and
// sends invalidations unasked.
const NeedClientTracking = "client-tracking"

// NeedReplicas in [Spec.Needs]: a primary that knows what its replicas have.
const NeedReplicas = "replica-acks"

// Spec is all that is known about a lock before it runs: how it is built, what it
// can do, and what its author promises. The checks read a history by it.
type Spec struct {
	Name  string
	About string // one sentence without a full stop
	New   New    `json:"-"`
	// File is the path of the file that describes the lock, where it has one. Its code is then
	// a program of its own, which takes a while to start.
	File string
	// Prepare starts such programs for a simulated run that will build so many locks, before
	// virtual time begins. It is nil for other locks.
	Prepare func(ctx context.Context, locks int) error `json:"-"`
	// Package whose code the lock is, where New only wraps the function that builds it.
	Package string

	// Granted asks the servers for how long a lease they give where one of the
	// environment's TTL is asked for. It is nil for a lock whose store gives what is
	// asked for.
	Granted func(context.Context, Env) (time.Duration, error) `json:"-"`

	// Store is what the lock is kept on: Redis if empty, otherwise one of the
	// stores that the catalogue names.
	Store string

	// Kind is a mutex unless it says otherwise.
	Kind Kind

	// Permits of a semaphore, 0 for every other lock.
	Permits int
	// Needs names what a world must have for the lock to run at all. A world
	// without it answers "unknown", with the need as the reason.
	Needs []string

	// KeyPrefix comes before the lock's name in its key. Fence counters have
	// keys of their own, with no TTL and another prefix.
	KeyPrefix string

	// Beside are the prefixes of the keys that a lock keeps beside its own.
	Beside []Key

	// Abilities of its leases: a subset of the constants above.
	Abilities []string

	// Promises are its author's, not what was measured.
	Promises Promises

	// Drift is the share of the TTL that the lock takes off its guarantee, to
	// allow for clocks that run at different rates.
	Drift float64

	// Waits is for how long Acquire promises to wait for a holder to leave; 0
	// where it promises nothing.
	Waits time.Duration

	// SilentRelease: the release has no answer to give, so that a nil error of
	// the adapter means nothing.
	SilentRelease bool

	// OneCall: a lock object takes one call at a time, so that a client's threads cannot share
	// it.
	OneCall bool

	// WallClock: the lock has no other time of day than [Env.WallClock], so that a jump of its
	// client's clock reaches it.
	WallClock bool

	// Sessions: the lock asks for the IDs of its connections, as one does whose owners they are.
	Sessions bool

	// Quorum: the lock wants several independent nodes, not one.
	Quorum bool

	// Retries, Tokens: the lock heeds those of its environment.
	Retries, Tokens bool

	// Fair: the lock promises to grant in the order of arrival.
	Fair bool

	// Unsafe says in one sentence why the lock is known to break although it
	// has no mistake of a mutant; empty if it is not.
	Unsafe string

	// Mutant: the lock has one mistake, on purpose; TwinOf is the lock
	// without it.
	Mutant bool
	TwinOf string

	// Weaknesses are the known ones, each with the name of a scenario that
	// shows it in brackets.
	Weaknesses []string
}

// Promises are an author's answers, each a word or two.
type Promises struct {
	AtomicCheckAndSet    string
	Reentrant            string
	RenewsItself         string
	SurvivesNodeLoss     string
	NeverDeletesAnothers string
	GCPauseTolerance     string
}

// Variant is the lock with another name, another story and another way to be built.
func (s Spec) Variant(name string, change func(*Spec)) Spec {
	v := s
	v.TwinOf, v.Name, v.Weaknesses = s.Name, name, slices.Clone(s.Weaknesses)
	change(&v)
	return v
}
