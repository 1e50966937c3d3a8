package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/campaign/gate"
	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/cli/part"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/harness/play"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/frontend/gotest"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/store"
)

// The words that stand for several locks of a program with some of its own.
const (
	allLocks = "all"
	ownLocks = "own" // where holdfast's are there too, of which "all" means some
)

// ownExample is the help's, where there are locks of one's own.
const ownExample = `  holdfast gate --suite auto      test your locks and fail on bugs
  holdfast run slow-work          run one scenario and show its timeline
  holdfast explore LOCK           search for failures by injecting faults systematically
  holdfast matrix                 run your locks against all scenarios
  holdfast list                   list scenarios, locks, faults, checks and worlds`

// ownSet are the locks of who wrote the program.
type ownSet struct {
	names   []string
	configs []holdfast.Config
	// seen is what short runs show of each lock. They are played when somebody wants it.
	seen func() map[string]seen
	// isClient is set in a client process of a run on real servers, which must not start servers itself.
	isClient bool
}

// seen is what short runs show of a lock: what the checks have to know before they judge.
type seen struct {
	// Lock is all but its code.
	Lock impl.Spec `json:"lock"`
	// Plays are the scenarios that go test plays against it.
	Plays []string `json:"plays"`
	// Wrong says why nothing was seen.
	Wrong string `json:"wrong,omitempty"`
}

// seenVariable tells the children what their parent has seen.
const seenVariable = "HOLDFAST_SEEN"

func ownOf(configs []holdfast.Config, errs io.Writer) (*ownSet, error) {
	o := &ownSet{configs: configs, seen: sync.OnceValue(func() map[string]seen { return nil })}
	for _, c := range configs {
		name := c.Spec().Name
		switch {
		case c.New == nil:
			return nil, fmt.Errorf("the lock %q has no constructor: set holdfast.Config.New", name)
		case c.FailOn != "" && !slices.Contains(severityNames(), string(c.FailOn)):
			return nil, fmt.Errorf("the lock %q has Config.FailOn %q: use one of %q", name, c.FailOn, severityNames())
		case slices.Contains(o.names, name):
			return nil, fmt.Errorf("two locks are named %q: give each holdfast.Config a unique Name", name)
		case name != strings.Trim(name, "-") || strings.ContainsAny(name, " ,/\\") || name == allLocks || name == ownLocks:
			return nil, fmt.Errorf("%q is not a valid lock name: use a single word such as orders", name)
		}
		o.names = append(o.names, name)
	}
	o.seen = sync.OnceValue(func() map[string]seen { return o.look(errs) })
	return o, nil
}

// look probes each lock in a worker process, so that one that panics cannot end the program.
// A worker gets the results from its parent.
func (o *ownSet) look(errs io.Writer) map[string]seen {
	all := map[string]seen{}
	if text := os.Getenv(seenVariable); text != "" && json.Unmarshal([]byte(text), &all) == nil {
		return all
	}
	runner := runs.Runner{Crew: &runs.Crew{}, Child: func() *exec.Cmd { return workerCommand(childVerb, "{}") }}
	defer runner.Crew.End()
	for i, c := range o.configs {
		var s seen
		var err error
		runner.Kit = runs.Of(c.Spec())
		switch servers, real := c.Servers.(*part.Servers); {
		case !real:
			s.Lock, s.Plays, err = gotest.Describe(c.Spec(), c.Suite, c.Scenarios, c.TTL, runner)
		case o.isClient:
			continue
		default:
			client := func() *exec.Cmd { return workerCommand(servers.WorkerVerb, "{}") }
			s.Lock, s.Plays, err = gotest.DescribeOnServers(c.Spec(), c.Suite, c.Scenarios, c.TTL, servers.GoTest, client)
		}
		if err != nil {
			s.Wrong = err.Error()
			fmt.Fprintf(errs, "holdfast: the lock %s: %s\n", o.names[i], s.Wrong)
		}
		all[o.names[i]] = s
	}
	return all
}

// told is what a child has to know.
func (o *ownSet) told() string {
	text, err := json.Marshal(o.seen())
	if err != nil {
		panic(err) // words and numbers
	}
	return string(text)
}

// find gives a lock with all that is known of it.
func (o *ownSet) find(name string) (impl.Spec, bool) {
	at := slices.Index(o.names, name)
	if at < 0 {
		return impl.Spec{}, false
	}
	lock := o.configs[at].Spec()
	if s, probed := o.seen()[name]; probed && s.Wrong == "" {
		s.Lock.New = lock.New
		return s.Lock, true
	}
	return lock, true
}

// beside are these locks, and after them those of a catalogue, which may be nil. Where
// none is named, one's own are meant, or those of them that a scenario names.
func (o *ownSet) beside(c *part.Catalogue) gate.Locks {
	all := gate.Locks{
		Names: o.names, Find: o.find, Groups: []gate.Group{{Word: allLocks, Locks: o.names}},
		Known: func(s *scenarios.Scenario) []string {
			if named := slices.DeleteFunc(slices.Clone(o.names), func(name string) bool { return !s.Names(name) }); len(named) > 0 {
				return named
			}
			return o.names
		},
	}
	if c != nil {
		all.Names = slices.Concat(o.names, c.Locks.Names)
		all.Groups = append([]gate.Group{{Word: ownLocks, Locks: o.names}}, c.Locks.Groups...)
		all.Find = func(name string) (impl.Spec, bool) {
			if lock, ok := o.find(name); ok {
				return lock, true
			}
			return c.Locks.Find(name)
		}
	}
	return all
}

// servers returns the real servers that any of the locks asks for, or nil.
func (o *ownSet) servers() *part.Servers {
	for _, c := range o.configs {
		if servers, ok := c.Servers.(*part.Servers); ok {
			return servers
		}
	}
	return nil
}

// means says whether a word stands for some of these locks.
func (o *ownSet) means(word string) bool {
	return slices.Contains(o.names, word) || word == ownLocks || word == allLocks
}

// entries are what a built-in suite plays: each lock in the scenarios in which a lock that
// is written with care has no violation.
func (o *ownSet) entries(like gate.Entry) []gate.Entry {
	var all []gate.Entry
	for _, name := range o.names {
		e := like
		e.Locks, e.Scenarios = []string{name}, o.seen()[name].Plays
		if len(e.Scenarios) == 0 { // it could not be looked at, which a run tells
			e.Scenarios = []string{"calm"}
		}
		all = append(all, e)
	}
	return all
}

// errKnown says that a scenario would take a lock for another one.
var errKnown = errors.New("a built-in lock has the same name, and the scenario's expectations are for that lock: give yours a different Name")

// configure fits the runs of a kit to these locks: a built-in scenario gets the workload of
// the lock's kind, and the world that the lock is configured for its TTL.
func (o *ownSet) configure(kit runs.Kit) func(*scenarios.Scenario, impl.Spec, store.Job, string) (play.Config, error) {
	return func(s *scenarios.Scenario, lock impl.Spec, j store.Job, dir string) (play.Config, error) {
		at := slices.Index(o.names, lock.Name)
		if at < 0 {
			return kit.Configure(s, lock, j, dir)
		}
		if j.Inline == "" && j.Plan == "" && !runs.IsPath(j.Scenario) {
			if s.Knows(lock.Name) {
				return play.Config{}, fmt.Errorf("%s: %w", lock.Name, errKnown)
			}
			fit := *s
			fit.Suit(lock)
			s = &fit
		}
		if j.TTL == 0 && (lock.NeedsServers || !cluster.World(j.World).Real()) {
			j.TTL = o.configs[at].TTL
		}
		return kit.Configure(s, lock, j, dir)
	}
}

// nameIt has the help of all commands call the program as its user does.
func nameIt(cmd *cobra.Command) {
	cmd.Short, cmd.Long, cmd.Example = reports.AsCalled(cmd.Short), reports.AsCalled(cmd.Long), reports.AsCalled(cmd.Example)
	if name := reports.Program(); !cmd.HasParent() && name != cmd.Name() {
		cmd.Annotations = map[string]string{cobra.CommandDisplayNameAnnotation: name}
	}
	for _, sub := range cmd.Commands() {
		nameIt(sub)
	}
}
