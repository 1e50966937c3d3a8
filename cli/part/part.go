// Package part has the types of what can be added to a command line of one's own locks:
// real servers, which package cli/servers has, and holdfast's own locks, of package
// cli/builtin. Package cli needs neither, and is small without them.
package part

import (
	"context"
	"io"
	"net/http"

	"github.com/holdfast-io/holdfast/campaign/gate"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/harness/play"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/app/backend"
	"github.com/holdfast-io/holdfast/internal/servers/realservers"
	"github.com/holdfast-io/holdfast/resource/value"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/store"
)

// Servers are the worlds of real servers, and the databases in which the protected
// resource may live.
type Servers struct {
	// Config and RemoveRemains are those of a kit: see package campaign/runs.
	Config        func(s *scenarios.Scenario, lock impl.Spec, j store.Job, dir string) (play.Config, error)
	RemoveRemains func(dir string) error
	// WorkerVerb is the hidden verb with which the program starts itself as one client,
	// and Work is that client's whole life.
	WorkerVerb string
	Work       func(ctx context.Context, find func(name string) (impl.Spec, bool), in io.Reader, out io.Writer) error
	// Images says in words which image servers in containers have where none is named.
	Images string
	// Worlds are those that there are.
	Worlds func(context.Context) []World
	// Parse reads the address of servers that run already, to find its mistakes.
	Parse func(address string) error
	// Ready says before the first run whether all is there that a choice needs. What is
	// about to happen to servers of the user's goes to say.
	Ready func(ctx context.Context, c Choice, jobs []store.Job, say io.Writer) error
	// Reach says whether the protected resource can live at a place.
	Reach func(context.Context, value.Place) error
	// LockMonitor returns the function with which holdfast test asks a database about lock waits.
	LockMonitor func() backend.Monitor
	// GoTest is what go test needs to run a lock on child processes.
	GoTest realservers.World

	_ struct{} // named fields only
}

// ForGoTest lets the servers be used as holdfast.Config.Servers.
func (s *Servers) ForGoTest() realservers.World { return s.GoTest }

// World is a world as a list shows it.
type World struct {
	Name       string             `json:"name"`
	Available  bool               `json:"available"`
	Reason     string             `json:"reason,omitempty"`
	Abilities  []cluster.Ability  `json:"abilities"`
	Topologies []cluster.Topology `json:"topologies"`
}

// Choice is where runs are to be played.
type Choice struct {
	// On is the name of a world, or the address of servers that run already without its
	// password.
	On string
	// Address is that with the password; empty for a world.
	Address string
	// Image is what the user wants the servers in containers to be made of.
	Image string
	// Stores are what the locks are kept on that were named, empty for Redis.
	Stores []string
}

// Catalogue has the locks that holdfast brings with it.
type Catalogue struct {
	Locks gate.Locks
	// Lookup is the Find of Locks with the reason why there is none.
	Lookup func(name string) (impl.Spec, error)
	// Keys are those that a lock of a name may have on a live server.
	Keys func(name string) []impl.Key
	// Studies are the questions that can be asked about them.
	Studies []Study
	// Playground is a page on which people choose what goes wrong, and see who held one of
	// these locks.
	Playground func() http.Handler

	_ struct{} // named fields only
}

// Study is a question about locks that many runs answer.
type Study struct {
	Name, About string
	// Seeds is how many runs of each case there are unless --seeds says
	// otherwise, and at least: with fewer, what happens sometimes may not show,
	// and the study would fail.
	Seeds int
	// Usual is how many there are where --seeds is not given, if it is more.
	Usual int
	// Write plays with so many seeds, and writes the page. It tells how many runs it
	// has planned, and each that is done.
	Write func(ctx context.Context, page io.Writer, seeds int, planned func(int), done func()) error
}
