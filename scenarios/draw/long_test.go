package draw

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/family"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

const ttl = 10 * time.Second

// options returns a run in a world that can inject whatever fits the topology.
func options(seed uint64, topology cluster.Topology) Options {
	fits := func(s *scenarios.Scenario) bool {
		t := cmp.Or(topology, s.Topology[scenarios.Default])
		needsRedis := slices.Contains(s.Nemesis.Missing(nil), cluster.CanStrike)
		return !(needsRedis && t.Store()) && s.Nemesis.Misfit(t, s.NodesOf(t)) == ""
	}
	return Options{
		Seed: seed, Families: family.Random(), TTL: ttl, Topology: topology, Supports: fits,
		Lock: impl.Spec{Quorum: topology == cluster.Independent},
	}
}

// parse returns a scenario with random faults and further keys.
func parse(t *testing.T, keys string) *scenarios.Scenario {
	t.Helper()
	s, err := scenarios.Parse("test.yaml", []byte("{name: test, about: A test., random: {}, "+keys+"}"))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// longPlan returns the faults of a long run of so many TTLs.
func longPlan(t *testing.T, o Options, ttls int) nemesis.Plan {
	t.Helper()
	s, _ := Long(parse(t, fmt.Sprintf("length: %dttl", ttls)), o)
	return s.Nemesis
}

func only(f family.Family, plan nemesis.Plan) nemesis.Plan {
	return slices.DeleteFunc(slices.Clone(plan), func(s nemesis.Step) bool { return family.Of(s.Fault.Kind()) != f })
}

func TestTheSeedDeterminesThePlan(t *testing.T) {
	first := longPlan(t, options(1, cluster.Sentinel), 60)
	again := longPlan(t, options(1, cluster.Sentinel), 60)
	other := longPlan(t, options(2, cluster.Sentinel), 60)
	if !reflect.DeepEqual(first, again) || reflect.DeepEqual(first, other) {
		t.Error("one seed must give one plan, and another seed another")
	}
}

func TestEachFamilyHasItsOwnSchedule(t *testing.T) {
	all := longPlan(t, options(1, cluster.Replicated), 60)
	for _, f := range longFamilies {
		o := options(1, cluster.Replicated)
		o.Families = []family.Family{f}
		alone := longPlan(t, o, 60)
		if len(alone) < 10 || !reflect.DeepEqual(alone, only(f, all)) {
			t.Errorf("%s has %d faults alone, and %d other ones among all families", f, len(alone), len(only(f, all)))
		}
		var free time.Duration
		for _, step := range alone {
			start := step.When.At.Of(ttl)
			if start < free {
				t.Errorf("%s: a fault at %v begins before the previous one is healed at %v", f, start, free)
			}
			free = start + step.For.Of(ttl)
		}
		if free > 60*ttl {
			t.Errorf("%s: the last fault ends at %v, after the run", f, free)
		}
	}
}

func TestALongerRunBeginsLikeAShorterOne(t *testing.T) {
	o := options(1, cluster.Independent)
	long := longPlan(t, o, 60)
	short := longPlan(t, o, 30)
	for i, step := range short {
		step.For = long[i].For // the end of the run shortens its last faults
		if !reflect.DeepEqual(step, long[i]) {
			t.Fatalf("step %d is %+v, and %+v in the longer run", i, step, long[i])
		}
	}
	if len(short) < 20 {
		t.Errorf("only %d steps were compared", len(short))
	}
}

func TestAShorterIntervalGivesMoreFaults(t *testing.T) {
	o := options(1, cluster.Single)
	usual := longPlan(t, o, 60)
	o.Interval = time.Nanosecond
	dense := longPlan(t, o, 60)
	if len(dense) < 2*len(usual) {
		t.Errorf("%d faults without a wait, and %d with one", len(dense), len(usual))
	}
}

// Every plan can be saved as a scenario file, which a shrunk cause relies on.
func TestPlansAreValidScenarios(t *testing.T) {
	for _, topology := range cluster.Topologies() {
		for clients := 1; clients <= 4; clients++ {
			keys := fmt.Sprintf("length: 30ttl, clients: %d, topology: %s", clients, topology)
			s, _ := Long(parse(t, keys), options(uint64(clients), topology))
			if err := s.Validate(); err != nil || len(s.Nemesis) == 0 {
				t.Errorf("%s with %d clients: %d steps, %v", topology, clients, len(s.Nemesis), err)
			}
		}
	}
}

func TestOnlySupportedFaultsAreDrawn(t *testing.T) {
	o := options(1, cluster.Single)
	have := []cluster.Ability{cluster.CanPauseClient, cluster.CanKill}
	o.Supports = func(s *scenarios.Scenario) bool { return len(s.Nemesis.Missing(have)) == 0 }
	long, families := Long(parse(t, "length: 60ttl"), o)
	plan := long.Nemesis
	for o.Seed = range 100 {
		short, _ := Short(parse(t, "length: 4ttl"), o)
		plan = append(plan, short.Nemesis...)
	}
	if missing := plan.Missing(have); len(missing) > 0 || len(plan) < 200 {
		t.Errorf("%d steps need %v", len(plan), missing)
	}
	if want := []family.Family{family.Pause, family.Kill}; !slices.Equal(families, want) {
		t.Errorf("the families are %v, want %v", families, want)
	}
}

func TestThreeClientsSurvive(t *testing.T) {
	s, _ := Long(parse(t, "length: 1000ttl, clients: 5"), options(1, cluster.Single))
	crashes := len(slices.DeleteFunc(s.Nemesis, func(s nemesis.Step) bool { return s.Fault.Kind() != "crash" }))
	if crashes != 2 {
		t.Errorf("%d of 5 clients crash, want 2", crashes)
	}
}
