package checker

import (
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/history"
)

// Aliases for types of package facts.
//
// Deprecated: Use the same names in package facts.
type (
	Facts       = facts.Facts
	Interval    = facts.Interval
	Arrival     = facts.Arrival
	PhaseMark   = facts.PhaseMark
	Acquisition = facts.Acquisition
	Fault       = facts.Fault
)

// Why a belief ended; see package facts.
//
// Deprecated: Use the same names in package facts.
const (
	EndRelease = facts.EndRelease
	EndLost    = facts.EndLost
	EndUntil   = facts.EndUntil
	EndAbandon = facts.EndAbandon
	EndCrash   = facts.EndCrash
	EndHistory = facts.EndHistory
)

// Gather reads a history once, see [facts.Gather].
//
// Deprecated: Use [facts.Gather].
func Gather(h *history.History) *facts.Facts { return facts.Gather(h) }

// evidence wraps Facts so that the checks can add methods.
type evidence struct{ *facts.Facts }
