// Package redlock is impl/redlock with selectable bugs. The buggy steps are here; the others
// are copied from that package into twin_*.go.
package redlock

import (
	"time"

	"github.com/holdfast-io/holdfast/impl"
)

// Mistakes selects classic bugs for the harness to detect. The zero value selects none.
type Mistakes struct {
	// NoElapsedCheck takes the votes however long they took to come in.
	NoElapsedCheck bool
	// DriftAdded adds the allowance for drift to the validity instead of
	// taking it off: votes that took up to 1.1 TTL still count.
	DriftAdded bool
	// HalfIsEnough takes N/2 votes for a quorum: with 5 nodes two clients may
	// have 2 each, and with one node none is needed.
	HalfIsEnough bool
	// RoundsUp takes N/2, rounded up, for a majority: right for odd numbers only.
	RoundsUp bool
	// QuorumOfReachable takes the majority of the nodes that answered: each
	// side of a partition has one.
	QuorumOfReachable bool
	// QuorumIsAll wants every node's vote: one dead node stops everybody.
	QuorumIsAll bool
	// ErrorIsYes counts a node that failed as a vote.
	ErrorIsYes bool
	// ReleaseOnlyYes releases a failed attempt's votes only where the node said yes; a node whose
	// reply was lost keeps its key until the TTL.
	ReleaseOnlyYes bool
	// QuorumByClient takes one vote for enough in one client, as a program with
	// another configuration does.
	QuorumByClient bool
	// WaitsAtASplit hangs on a tied vote: too few votes for it, and too few against.
	WaitsAtASplit bool
	// OneErrorIsFailure gives up as soon as one node fails.
	OneErrorIsFailure bool
	// KeepsLateVotes does not release votes that came in too late.
	KeepsLateVotes bool
	// ElapsedOfAllAttempts measures from the first attempt, so that a good vote
	// after a long wait is called late.
	ElapsedOfAllAttempts bool
	// CleanUpOnCallersContext releases votes on the caller's context, which has often ended by
	// then.
	CleanUpOnCallersContext bool
	// NoNodeTimeout waits a whole TTL for each node, about the default timeout of a client library.
	NoNodeTimeout bool
	// Parallel is no bug: it asks all nodes at once, with a new token for each attempt, as most libraries do.
	Parallel bool
}

type mutant struct {
	wrong Mistakes
	owner string    // the client's name, for Mistakes.QuorumByClient
	first time.Time // for Mistakes.ElapsedOfAllAttempts
}

// New builds the lock with the selected bugs.
func New(env impl.Env, wrong Mistakes) (impl.Lock, error) {
	l, err := build(env)
	if err != nil {
		return nil, err
	}
	l.wrong, l.owner = wrong, env.Client
	if wrong.NoNodeTimeout {
		l.timeout = env.TTL
		for i, n := range env.Nodes {
			_ = l.nodes[i].client.Close() // it has dialled nobody yet
			l.nodes[i].client = dialer(n, l.timeout)
		}
	}
	return l, nil
}

// NewWithValidity is New with leases that implement [impl.Validity].
func NewWithValidity(env impl.Env, wrong Mistakes) (impl.Lock, error) {
	l, err := New(env, wrong)
	if err != nil {
		return nil, err
	}
	l.(*Lock).hasValidity = true
	return l, nil
}
