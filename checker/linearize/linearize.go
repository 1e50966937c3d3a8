// Package linearize checks the history of one lock for linearizability: is there an order of its calls
// in which a correct lock would give these results? It sorts and scans where a general checker
// searches, because an acquire and its release form a known pair that fixes most of the order.
//
// It handles only locks, and does not depend on package history. It never guesses: what it cannot
// decide within its budget is [Undecided].
//
// Read the files in this order: holds.go (the constraints of one acquisition), cores.go (mutual
// exclusion), busy.go (refused acquires), and frontier.go (the exact search for the few cases that
// those rules leave open, within the intervals that windows.go selects).
package linearize

import (
	"fmt"
	"math"
)

// Infinity is the time of what never happens, or is not known to have.
const Infinity = int64(math.MaxInt64)

// Kind is the operation of a call.
type Kind uint8

// Acquire and Release serve every model; with ReadWrite they are the writer's.
const (
	Acquire Kind = iota
	Release
	RAcquire
	RRelease
)

// Outcome is the result of a call.
type Outcome uint8

const (
	// OK means that the call succeeded.
	OK Outcome = iota
	// Busy means that the call was refused: an acquire because somebody else holds the
	// lock, a release because its acquisition does not.
	Busy
	// Unknown means that there was no answer, or an inconclusive one. The call may take
	// effect at any time after it was made, or never. Return is ignored.
	Unknown
)

// Op is one call. Calls whose intervals [Call, Return] share an instant are
// concurrent, as in porcupine, with one exception: a release never comes before
// the acquire that it names.
//
// An acquire without an answer that is known to have succeeded by time t, by a
// write in its name for example, is an OK acquire with Return t.
type Op struct {
	// ID names the call in a violation.
	ID int
	// Owner is who a re-entrant lock counts holds for. Other models do not read
	// it: there ownership is per acquisition.
	Owner int
	// Hold is the acquisition: the same in an acquire and in its releases, and
	// in no other acquire.
	Hold int
	Kind Kind
	// Outcome and the times, in any unit.
	Outcome      Outcome
	Call, Return int64
	// Fence of an OK acquire, 0 for none. An acquire without one is not bound
	// by the order of fences. Only fenced models read it.
	Fence uint64
	// LeaseEnd of an acquire is the moment from which the hold may end without
	// a release. Infinity and 0 both mean that it may not.
	LeaseEnd int64
}

// Model is the sequential lock.
type Model uint8

const (
	// Mutex is held by one acquisition at a time.
	Mutex Model = iota
	// Fenced is a mutex whose fences rise along the order of grants.
	Fenced
	// Reentrant is held by one owner at a time, through any number of
	// acquisitions. Each ends by its own release or by its own lease.
	Reentrant
	// ReentrantFenced is Reentrant with fences that increase with each grant.
	// An owner that re-enters the lock may get its last fence again, if it has
	// held the lock ever since.
	ReentrantFenced
	// ReadWrite is held by one writer or by any number of readers.
	ReadWrite
	// Semaphore is held by at most Rules.Permits acquisitions.
	Semaphore
)

// Rules define a correct lock. The zero value is a mutex.
type Rules struct {
	Model Model
	// Permits of a semaphore, 1 if not set.
	Permits int
	// StrictBusy requires that every refused acquire has an instant at which the lock
	// could not be granted to it. Otherwise a refusal may be spurious.
	StrictBusy bool
	// LenientRelease allows a release to succeed when its acquisition does not hold the lock.
	LenientRelease bool
	// Budget bounds the steps of the exact search. A step compares two states and takes about
	// 50 ns. The default is 4,000,000 plus 64 per call.
	Budget int
}

// Verdict on a history.
type Verdict uint8

const (
	// Linearizable: some order of the calls explains every answer.
	Linearizable Verdict = iota
	// Illegal: no order does.
	Illegal
	// Undecided, with the reason.
	Undecided
)

func (v Verdict) String() string {
	return [...]string{"linearizable", "illegal", "undecided"}[v]
}

// Report is the outcome of Check.
type Report struct {
	Verdict Verdict
	// Reason for an undecided verdict.
	Reason string
	// Ops are the IDs of the contradicting calls of an illegal history, in call order.
	// Text describes the contradiction in one sentence.
	Ops  []int
	Text string
	// Searched is true if the exact search was needed, and Steps is the work that it did.
	Searched bool
	Steps    int
}

// Check checks all calls on one lock, given in any order. It takes O(n log n) time, plus the
// exact search where the rules leave a choice.
func Check(rules Rules, ops []Op) Report {
	return (&judge{rules: rules, ops: ops}).check()
}

func (j *judge) check() Report {
	defer j.returnMemory()
	return j.decide()
}

func (j *judge) decide() Report {
	if reason := j.read(); reason != "" {
		return Report{Verdict: Undecided, Reason: reason}
	}
	found := j.found
	if found == nil {
		found = j.exclusion()
	}
	if found != nil {
		j.reduce(found)
		return j.illegal(found)
	}
	if j.rules.StrictBusy {
		if found = j.answers(); found != nil {
			return j.illegal(found)
		}
	}
	if j.contested {
		return j.search()
	}
	return Report{Verdict: Linearizable}
}

// judge holds the state of one Check.
type judge struct {
	rules Rules
	ops   []Op
	holds []hold
	busy  []busy
	// found is the first contradiction of an acquisition with itself.
	found *finding
	// answered lists the answered releases of acquires without an answer, other
	// than the one that surely freed the hold.
	answered map[int32][]int32
	// ways of the forked holds.
	ways map[int32][]way
	// owners numbers the owners of a re-entrant lock, from 1 to known.
	owners index
	known  int32
	// mixed is true if the fences, or their return times, do not increase in history
	// order. last is the latest fenced hold read.
	mixed bool
	last  ticket
	// tied are the fenced holds that share their return time with another.
	tied []ticket
	// repeats are the fences that more than one hold carries.
	repeats map[uint64]bool
	blocks  []block
	near    int // the last position found in blocks, as a search hint
	// solids are the cores of the solid holds, in order of their grants once
	// exclusion has sorted them, if need be. The other holds are brief, or
	// optional.
	solids          []core
	unsorted        bool
	brief, optional []int32
	// loose is true if some brief hold has more than one possible grant time.
	loose bool
	// pulled maps a hold's acquire to the hold with a higher fence that moved its grant
	// deadline forward.
	pulled map[int32]int32
	// whole disables windows, so that tests can compare with a search over all time.
	whole  bool
	memory *memory
	// subproblem is set when part of a history is checked to explain the whole.
	subproblem bool
	// contested is set if the rules leave a choice.
	contested bool
	// open are the refused acquires that no core explains.
	open []busy
}

// finding is a contradiction: indices of calls, and a sentence.
type finding struct {
	ops  []int32
	text string
}

func (j *judge) illegal(f *finding) Report {
	return Report{Verdict: Illegal, Ops: j.ids(f.ops), Text: f.text}
}

func (j *judge) permits() int { return max(1, j.rules.Permits) }

func (j *judge) fenced() bool {
	return j.rules.Model == Fenced || j.rules.Model == ReentrantFenced
}

func (r Rules) validate() string {
	if r.Model > Semaphore {
		return fmt.Sprintf("no model %d", r.Model)
	}
	return ""
}
