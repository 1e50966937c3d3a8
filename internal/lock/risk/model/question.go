// Package model chooses and weights the simulations that estimate how often a lock fails.
// It starts no processes and draws no plots, so it also runs in a browser.
//
// Each run of the real lock code has one hold and one fault. The checks decide whether the
// fault did harm; logs and configured rates give how often it occurs. Simultaneous faults
// are too rare to sample, so a report searches the largest ones in pairs.
// docs/tools.md#the-risk-model describes the model and its limits.
//
// In the search for pairs, a fault strikes one node, a quorum lock has a bare majority, a partition may be shorter than
// its length in the input, and a restart longer. If the longest pause does harm alone, pairs get the longest logged
// pause that does not. If the longest hold of a table is harmed without a pair, the average hold is searched too. The
// alternatives are not searched. With a table of holds, the rate of independent faults is weighted by the square of
// each hold's length.
//
// The estimate has four steps:
//
//  1. One client takes the lock, and one fault occurs at a random moment between its request and the end of its
//     release. Another client requests the lock at a random time that follows from the rate of grants and the number of
//     clients. The checks exclusion and updates decide whether the run did harm.
//  2. For pauses, the hold is repeated to find the shortest harmful length. The logged pauses that reach it are
//     counted. If the fault loses a write, a further run with more clients counts how many; see losses.go.
//  3. How often a fault hits a holder follows from its rate and from the fraction of time for which the lock is held.
//     Faults that cannot do harm are not simulated, and oversampled cases are weighted down.
//  4. With a table of holds, a fault hits each hold in proportion to its length. The same search finds the shortest
//     hold that does harm by itself. No estimate exceeds the number of grants.
//
// The upper bound allows for one more hold like the worst one simulated, and one more pause of three TTLs or twice the
// longest logged pause. That pause is the same for the alternatives. If runs have failed, the headline gives only the
// bounds, and no TTL is recommended.
//
// If one cause produces both faults of a pair, its rate is the smaller of their two rates. If they are independent, it
// is the product of their rates, divided by the number of holds. Both figures count the holds that the faults strike,
// and not the harm, which also needs a waiting client. Neither allows for pauses beyond the logs, or for the time that
// a pause adds to its hold.
package model

import (
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/lock/bounds"
	"github.com/holdfast-io/holdfast/internal/lock/risk/pauses"
)

// Year is the year of all rates.
const Year = 365 * 24 * time.Hour

// Use is how the lock is used.
type Use struct {
	// Every is the mean time between grants, over all clients.
	Every time.Duration
	// Hold is the hold time, or the mean of a table of holds.
	Hold time.Duration
	// Clients that share it, 2 or more.
	Clients int
}

// Rate is the frequency and size of a failure.
type Rate struct {
	// Yearly is how often it happens in a year to each client or node.
	Yearly float64
	// Size is how long it lasts, or by how much a clock jumps.
	Size time.Duration
	// Source is the origin of an assumed rate; it is empty if the user set the rate.
	Source string
}

// Causes are the failures to model. A rate of zero omits its cause.
type Causes struct {
	Pauses                                  pauses.Log
	Restarts, Failovers, Clocks, Partitions Rate
}

// Question describes a lock, its use and its failure rates.
type Question struct {
	Lock string
	TTL  time.Duration
	Use  Use
	Causes
	// Resource is the rule of the protected resource, as in package scenarios. Empty means plain.
	Resource string
	// Topology, if not empty, is that of all runs of a lock that needs no quorum. Server, if not
	// empty, is a redis-server or valkey-server that replaces the simulator's model of Redis.
	Topology cluster.Topology
	Server   string
	// Nodes is the number of nodes of a quorum lock. The default is the lock's own, or 5.
	Nodes int

	work          pauses.Log    // see With
	holds         int           // simulated per cause
	clientTimeout time.Duration // see Within
	askedTTL      time.Duration // of the question to which this one is an alternative, or 0
}

// Limits on the input. A run must fit into a day, and other values beyond them suggest a wrong unit.
const (
	LeastTTL, MostTTL  = 100 * time.Millisecond, time.Hour
	minEvery, maxEvery = time.Millisecond, Year
	maxHold            = 2 * time.Hour
	maxClients         = 1_000_000
	maxYearly          = 1e6
)

// Check returns an error if a value is out of range.
func (q Question) Check() error {
	u := q.Use
	switch {
	case q.TTL < LeastTTL || q.TTL > MostTTL:
		return fmt.Errorf("a TTL of %v is out of range (%v to %v)", q.TTL, LeastTTL, MostTTL)
	case u.Every < minEvery || u.Every > maxEvery:
		return fmt.Errorf("the lock is taken every %v, which is out of range (%v to %v)", u.Every, minEvery, maxEvery)
	case u.Hold <= 0 || u.Hold > maxHold:
		return fmt.Errorf("the lock is held for %v, which is out of range (above 0, at most %v)", u.Hold, maxHold)
	case q.work.Longest() > maxHold:
		return fmt.Errorf("the longest hold takes %v; the limit is %v", q.work.Longest(), maxHold)
	case u.Hold > u.Every:
		return fmt.Errorf("the lock is taken every %v and held for %v, but a hold cannot outlast the average time between grants; check --every and --hold", u.Every, u.Hold)
	case q.Nodes < 0 || q.Nodes > bounds.MaxNodes:
		return fmt.Errorf("%d nodes: 1 to %d are supported", q.Nodes, bounds.MaxNodes)
	case u.Clients < 2 || u.Clients > maxClients:
		return fmt.Errorf("%d clients: 2 to %d are supported; a single client needs no lock", u.Clients, maxClients)
	}
	for _, c := range causes {
		if c.rate == nil {
			continue
		}
		if r := c.rate(&q.Causes); !(r.Yearly >= 0 && r.Yearly <= maxYearly) || r.Size < 0 || r.Size > pauses.Longest {
			return fmt.Errorf("%s: %g a year with a size of %v is out of range (0 to %.0f a year, 0 to %v)", c.name, r.Yearly, r.Size, maxYearly, pauses.Longest)
		}
	}
	return nil
}
