package harness

import (
	"os"

	"github.com/holdfast-io/holdfast/harness/blame"
	"github.com/holdfast-io/holdfast/harness/play"
	"github.com/holdfast-io/holdfast/harness/simulator"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Aliases for the types of package play.
//
// Deprecated: Use the same names in package play.
type (
	// Result is [play.Result].
	Result = play.Result
	// Client is [play.Client].
	Client = play.Client
	// Store is [play.Store].
	Store = play.Store
	// Resource is [play.Resource].
	Resource = play.Resource
)

// LastWords are [blame.LastWords].
//
// Deprecated: Use [blame.LastWords].
type LastWords = blame.LastWords

// Constants of package play.
//
// Deprecated: Use the same names in package play.
const (
	DefaultSimTTL      = play.DefaultSimTTL
	DefaultProcessTTL  = play.DefaultProcessTTL
	DefaultElectionTTL = play.DefaultElectionTTL
	DefaultSentinelTTL = play.DefaultSentinelTTL
	DefaultStoreTTL    = play.DefaultStoreTTL
	BuildLock          = play.BuildLock
	MostEvents         = play.MostEvents
	TaggedName         = play.TaggedName
)

// LockName is [scenarios.LockName].
//
// Deprecated: Use [scenarios.LockName].
const LockName = scenarios.LockName

// OwnWord is [blame.OwnWord].
//
// Deprecated: Use [blame.OwnWord].
const OwnWord = blame.OwnWord

// Errors of package play.
//
// Deprecated: Use the same names in package play.
var (
	ErrInterrupted = play.ErrInterrupted
	ErrTooMany     = play.ErrTooMany
)

// Errors of package simulator.
//
// Deprecated: Use the same names in package simulator.
var (
	ErrHangs      = simulator.ErrHangs
	ErrEndedEarly = simulator.ErrEndedEarly
)

// Errors of package blame.
//
// Deprecated: Use the same names in package blame.
var (
	ErrLockHangs  = blame.ErrLockHangs
	ErrLockPanics = blame.ErrLockPanics
	ErrLockExits  = blame.ErrLockExits
)

// NewResource is [play.NewResource].
//
// Deprecated: Use [play.NewResource].
func NewResource(store play.Store, record func(history.Event), failed func(error)) *play.Resource {
	return play.NewResource(store, record, failed)
}

// Silence is [play.Silence].
//
// Deprecated: Use [play.Silence].
func Silence() { play.Silence() }

// LockIsToBlame is [blame.Lock].
//
// Deprecated: Use [blame.Lock].
func LockIsToBlame(stack string) bool { return blame.Lock(stack) }

// Blame is [blame.Process].
//
// Deprecated: Use [blame.Process].
func Blame(state *os.ProcessState, words string) error { return blame.Process(state, words) }
