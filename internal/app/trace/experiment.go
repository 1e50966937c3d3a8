package trace

import (
	"reflect"
	"slices"
	"time"
)

// Experiment changes a run so that a suspected cause cannot occur. If the invariant breaks all the same, the
// suspicion was wrong. The zero value changes nothing.
type Experiment struct {
	// Leases and Markers are the [Key.Pattern] values of keys that are renewed before they expire. A lease is
	// renewed only while the worker that set it lives, because the lease of a dead worker would keep all other
	// workers out, and so hide any bug. A lease that is a stored time is kept by making the rivals wait.
	Leases  []string `json:",omitempty"`
	Markers []string `json:",omitempty"`
	// Cleared are the patterns of markers whose expiry another experiment has shown to be harmless by itself. They
	// change nothing in the run, and are not blamed for its failure.
	Cleared []string `json:",omitempty"`
	// Deletes are the [Hashes.Shape] values of requests that do not reach a key which another thread has set.
	Deletes []Hash `json:",omitempty"`
	// Omitted are the effects of the planned faults that are not injected.
	Omitted Effect `json:",omitempty"`
	// StopsDatabaseClock freezes the database's virtual clock while a fault delays a worker.
	StopsDatabaseClock bool `json:",omitempty"`
	// BriefProbe runs only the first probe of a plan, and only for as long as a worker is usually active.
	BriefProbe bool `json:",omitempty"`
	// LogsIn repeats the preparation before each probe.
	LogsIn bool `json:",omitempty"`
	// Rerun is a worker whose replica starts again after it has ended without a fault, or 0.
	Rerun int `json:",omitempty"`
	// IsSerial is true if the workers come one after the other. Each gets the time from its start to the plan's stop
	// that the first one gets.
	IsSerial bool `json:",omitempty"`
	// Reversal changes the order of two requests.
	Reversal Reversal `json:",omitzero"`
}

// Reversal holds a worker's request back until a time, so that another worker's request comes first.
type Reversal struct {
	Worker, Request int
	Until           time.Duration
}

// IsZero reports whether the experiment changes nothing.
func (x Experiment) IsZero() bool { return reflect.DeepEqual(x, Experiment{}) }

// Reverses reports whether the experiment has a reversal.
func (x Experiment) Reverses() bool { return x.Reversal != Reversal{} }

// With returns an experiment that also makes the changes of another, and whether any of them is new. An
// experiment keeps its first reversal.
func (x Experiment) With(more Experiment) (both Experiment, isNew bool) {
	both = Experiment{
		Leases:   union(x.Leases, more.Leases),
		Markers:  union(x.Markers, more.Markers),
		Cleared:  union(x.Cleared, more.Cleared),
		Deletes:  union(x.Deletes, more.Deletes),
		Omitted:  x.Omitted | more.Omitted,
		Reversal: x.Reversal,

		StopsDatabaseClock: x.StopsDatabaseClock || more.StopsDatabaseClock,
	}
	if !x.Reverses() {
		both.Reversal = more.Reversal
	}
	return both, !reflect.DeepEqual(both, x)
}

func union[T comparable](set, more []T) []T {
	for _, element := range more {
		if !slices.Contains(set, element) {
			set = append(slices.Clip(set), element)
		}
	}
	return set
}
