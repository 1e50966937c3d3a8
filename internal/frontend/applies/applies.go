// Package applies states which flags, keys and fields have an effect only under a condition. Where that does not hold,
// the setting is refused, so that nothing is accepted and ignored.
package applies

import (
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/impl"
)

// The places of settings that are not flags. A flag's place is its command.
const (
	Suite  = "suite"  // the top of a suite file
	Item   = "item"   // an item of its runs
	Config = "Config" // holdfast.Config
)

// Condition is what a setting needs. Its text follows the setting's name in the error if it does not hold.
type Condition string

// The conditions.
const (
	Simulator   Condition = "is for the simulator; --on process runs the redis-server on the PATH"
	Container   Condition = "requires --on container"
	VirtualTime Condition = "needs the simulator, because the delays of real time may exceed the bounds"
	NoServers   Condition = "needs the simulator, and cannot be used with Config.Servers"

	RedisLock   Condition = "does not apply to a lock on etcd, ZooKeeper or PostgreSQL, which runs no Redis"
	PrimaryLock Condition = "is for a lock on one Redis primary: leave it out for a quorum lock or another store"
	QuorumLock  Condition = "applies only to quorum locks"
	OwnQuorum   Condition = "is for independent nodes that holdfast starts: not for another topology or existing servers"

	RandomFaults Condition = "is for a scenario with random faults, such as random-faults"
	FixedFaults  Condition = "does not apply to a scenario with random faults"
	Scenarios    Condition = "does not apply to a search within bounds, which runs no scenarios"
	FaultSearch  Condition = "is for the fault search, which Config.Scenarios replaces"
	BuiltInSuite Condition = "shortens the built-in suite and cannot be used with --config"
	NoSuiteFile  Condition = "is for the built-in suite: in a suite file, give an item within:"
	SlowWork     Condition = "is for the scenario slow-work alone"
	LongSearch   Condition = "is for the plans that --quick leaves out: remove one of them, or add --budget"

	Within     Condition = "requires --within"
	NotWithin  Condition = "does not apply to a search with --within"
	NoBounds   Condition = "does not apply with --within, whose file sets the faults"
	ItemBounds Condition = "needs bounds: add within: with the path of their file"
	Limits     Condition = "is for the whole answer, and --quick prints only the verdict"
	Pairs      Condition = "limits the search for pairs of faults and requires --faults 2"

	Sweep   Condition = "requires --sweep"
	NoSweep Condition = "cannot be used with --sweep; use --png to plot a sweep"

	Text    Condition = "requires --format text"
	Stored  Condition = `is for stored runs, and --out "" stores none`
	NoPlots Condition = "names the HTML report, which --png replaces"
	LockRun Condition = "draws the plots of a lock's run; a finding in an application has none"

	Foreign   Condition = "applies only to histories from other tools, and this one was written by holdfast"
	Semaphore Condition = "requires --model semaphore"
)

// Row states that settings apply only if a condition holds. Both lists are separated by spaces.
type Row struct {
	Places, Settings string
	Needs            Condition
}

// Table has every setting that does not always apply. Any other flag applies whenever its command has it.
//
// One Config serves go test and the command line. Its fields Suite, Scenarios and Within select what go test runs, as
// the arguments do for a command.
var Table = []Row{
	{"run matrix gate", "server", Simulator},
	{"run matrix gate explore risk check-adapter", "server", RedisLock},
	{"run matrix", "image", Container},
	{"gate explore risk", "topology", PrimaryLock},
	{"run matrix gate explore risk", "nodes", QuorumLock},
	{"run matrix", "nodes", OwnQuorum},
	{"run matrix", "report", Stored},

	{"run", "nemesis nemesis-interval time-limit fail-on shard output run-id", RandomFaults},
	{"run", "within faults", RandomFaults},
	{"run", "within", VirtualTime},
	{"run", "faults", Within},
	{"run", "nemesis nemesis-interval", NoBounds},
	{"run", "verbose auto", FixedFaults},
	{"run", "work", SlowWork},
	{"run check", "verbose", Text},

	{"matrix", "steps png", Sweep},
	{"matrix", "html availability", NoSweep},
	{"matrix", "availability", Text},

	{"gate", "seeds resource on", Scenarios},
	{"gate", "quick", BuiltInSuite},
	{"gate", "within", NoSuiteFile},

	{"explore", "quick png alternatives risk", Within},
	{"explore", "fail-on budget exhaustive drawn clients params", NotWithin},
	{"explore", "png alternatives risk", Limits},
	{"explore", "budget", Pairs},

	{"test", "faults orders", LongSearch},

	{"check", "model permits strict-busy lenient-release lease", Foreign},
	{"check", "permits", Semaphore},
	{"report", "png", LockRun},
	{"report", "output", NoPlots},

	{Suite, "seeds on", Scenarios},
	{Item, "scenarios seeds", Scenarios},
	{Item, "margin", ItemBounds},
	{Item, "nemesis nemesis-interval time-limit", RandomFaults},

	{Config, "ServerPath Within Exhaustive", NoServers},
	{Config, "Topology", PrimaryLock},
	{Config, "Nodes", RedisLock},
	{Config, "Exhaustive", FaultSearch},
}

// Facts has the conditions that a caller has decided, and whether they hold. The others are not checked, so a command
// can check each as soon as it knows.
type Facts map[Condition]bool

// OfLocks returns the conditions on locks. Each holds if it does for one of them.
func OfLocks(locks ...impl.Spec) Facts {
	some := func(is func(impl.Spec) bool) bool { return slices.ContainsFunc(locks, is) }
	return Facts{
		RedisLock:   some(func(l impl.Spec) bool { return l.Store == "" }),
		PrimaryLock: some(func(l impl.Spec) bool { return l.Store == "" && !l.Quorum }),
		QuorumLock:  some(func(l impl.Spec) bool { return l.Quorum }),
	}
}

// Refusal is a setting that was given although it has no effect.
type Refusal struct {
	Setting string
	Needs   Condition
}

func (r Refusal) Error() string { return fmt.Sprintf("%s %s", r.Setting, r.Needs) }

// Refusals returns the settings of a place that are given and do not apply, in the order of the table.
func (f Facts) Refusals(place string, isGiven func(setting string) bool) (refusals []Refusal) {
	for _, row := range Table {
		if holds, isKnown := f[row.Needs]; holds || !isKnown || !slices.Contains(strings.Fields(row.Places), place) {
			continue
		}
		for setting := range strings.FieldsSeq(row.Settings) {
			if isGiven(setting) {
				refusals = append(refusals, Refusal{setting, row.Needs})
			}
		}
	}
	return refusals
}
