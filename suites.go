package holdfast

import (
	"fmt"
	"maps"
	"slices"

	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/scenarios"
)

// suites lists what each built-in suite plays. Ask for others by name in Config.Scenarios.
var suites = map[string][]string{
	SuiteLease:  scenarios.LeaseSuite(),
	SuiteFenced: scenarios.FencedSuite(),
	SuiteQuorum: scenarios.QuorumSuite(),
}

// fitting adds to a suite what the lock promises beyond a mutex, and gives its
// scenarios the workload of the lock's kind.
func fitting(all []*scenarios.Scenario, e impl.Spec) ([]*scenarios.Scenario, error) {
	if e.Permits >= scenarios.MaxClients {
		return nil, fmt.Errorf("the semaphore has %d permits, and it takes more clients than that to fill it: build it with at most %d for the test, best with 2", e.Permits, scenarios.MaxClients-1)
	}
	all = slices.DeleteFunc(all, func(s *scenarios.Scenario) bool { return scenarios.Beyond(s.Name, e) })
	for _, s := range all {
		s.Suit(e)
	}
	own, err := load(scenarios.Promised(e))
	return append(all, own...), err
}

// Suites lists the built-in suites by name.
func Suites() []string { return slices.Sorted(maps.Keys(suites)) }

// load reads the scenarios of a configuration. What they expect of the locks
// that they know is left out: the lock under test is none of them, and nothing
// is expected of it but that it holds.
func (c Config) load() ([]*scenarios.Scenario, error) {
	names := c.Scenarios
	if len(names) > 0 && c.Suite != "" {
		return nil, fmt.Errorf("Config has the suite %q and scenarios of its own: give it one of them, and Quorum: true where the suite was to say so", c.Suite)
	}
	if len(names) == 0 {
		var ok bool
		if names, ok = suites[c.Suite]; !ok {
			return nil, fmt.Errorf("there is no suite %q: there are %q, or name scenarios in Config.Scenarios", c.Suite, Suites())
		}
	}
	return load(names)
}

// load reads scenarios by name or path, without what they expect of others.
func load(names []string) ([]*scenarios.Scenario, error) {
	var all []*scenarios.Scenario
	for _, name := range names {
		s, err := runs.Kit{}.LoadScenario(name)
		if err != nil {
			return nil, err
		}
		s.Expect, s.Locks = nil, nil
		all = append(all, s)
	}
	return all, nil
}
