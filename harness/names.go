package harness

import (
	"os"

	"github.com/holdfast-io/holdfast/harness/blame"
	"github.com/holdfast-io/holdfast/harness/play"
	"github.com/holdfast-io/holdfast/harness/simulator"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Aliases for types that are defined in subpackages.
type (
	// Result is [play.Result].
	Result = play.Result
	// Client is [play.Client].
	Client = play.Client
	// Store is [play.Store].
	Store = play.Store
	// Resource is [play.Resource].
	Resource = play.Resource
	// LastWords are [blame.LastWords].
	LastWords = blame.LastWords
)

// Constants of package play, and of package blame.
const (
	DefaultSimTTL      = play.DefaultSimTTL
	DefaultProcessTTL  = play.DefaultProcessTTL
	DefaultElectionTTL = play.DefaultElectionTTL
	DefaultSentinelTTL = play.DefaultSentinelTTL
	DefaultStoreTTL    = play.DefaultStoreTTL
	BuildLock          = play.BuildLock
	MostEvents         = play.MostEvents
	TaggedName         = play.TaggedName
	LockName           = scenarios.LockName
	OwnWord            = blame.OwnWord
)

// Errors of packages play, simulator and blame.
var (
	ErrInterrupted = play.ErrInterrupted
	ErrTooMany     = play.ErrTooMany
	ErrHangs       = simulator.ErrHangs
	ErrEndedEarly  = simulator.ErrEndedEarly
	ErrLockHangs   = blame.ErrLockHangs
	ErrLockPanics  = blame.ErrLockPanics
	ErrLockExits   = blame.ErrLockExits
)

// NewResource is [play.NewResource].
func NewResource(store Store, record func(history.Event), failed func(error)) *Resource {
	return play.NewResource(store, record, failed)
}

// Silence is [play.Silence].
func Silence() { play.Silence() }

// LockIsToBlame is [blame.Lock].
func LockIsToBlame(stack string) bool { return blame.Lock(stack) }

// Blame is [blame.Process].
func Blame(state *os.ProcessState, words string) error { return blame.Process(state, words) }
