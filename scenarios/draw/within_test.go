package draw

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// everyFault allows each kind of fault, with a size of its own.
var everyFault = Bounds{
	Topology: cluster.Replicated, Nodes: 2, Resource: scenarios.Plain, Work: 7 * time.Second, ClockRate: 0.01,
	AtOnce: 2, Pause: 4 * time.Second, LateMessage: 300 * time.Millisecond, CutOff: 2 * time.Second,
	Step: time.Second, StepNodes: 1, CrashNodes: 1, CrashData: cluster.Fsynced, CrashDowntime: 5 * time.Second,
	FailoverLag: 50 * time.Millisecond, FailoverDowntime: 3 * time.Second,
}

// faultOf returns the key of a bounds file under which a step counts, or "" if it is no fault or only part of one.
func faultOf(step nemesis.Step, b Bounds) (key string, isWithin bool) {
	lasts := step.For.Of(ttl)
	endsWithin := func(most time.Duration) bool { return 0 < lasts && lasts <= most }
	switch f := step.Fault.(type) {
	case nemesis.Pause:
		return "pause", endsWithin(b.Pause)
	case nemesis.Strike:
		isDelay := f.Deed == cluster.DelayRequest || f.Deed == cluster.DelayReply
		return "late-message", isDelay && f.By.Of(ttl) <= b.LateMessage
	case nemesis.Kill:
		return "crash", len(f.Node) <= b.CrashNodes && f.Data == b.CrashData && lasts >= b.CrashDowntime
	case nemesis.Failover:
		return "failover", !f.Alive && b.FailoverLag > 0
	case nemesis.Clock:
		if f.Rate != 0 {
			return "", 1 <= f.Rate && f.Rate <= 1+b.ClockRate
		}
		return "clock-step", lasts == 0 && len(f.Node) <= b.StepNodes && 0 < f.Jump.Of(ttl) && f.Jump.Of(ttl) <= b.Step
	case nemesis.Delay:
		if f.From[0] == "n1" {
			return "", f.By.Of(ttl) <= b.FailoverLag
		}
		return "cut-off", f.Direction == nemesis.Replies && endsWithin(b.CutOff-f.By.Of(ttl))
	case nemesis.Cut:
		switch {
		case f.To[0] == nodes:
			return "cut-off", endsWithin(b.CutOff)
		case f.From[0] == clients:
			return "", lasts >= b.FailoverDowntime
		}
		return "", f.From[0] == "n1" && b.FailoverLag > 0 || 2*len(f.To) < b.Nodes
	}
	return "", false
}

func TestRunsStayWithinTheirBounds(t *testing.T) {
	quorum, calm := everyFault, everyFault
	quorum.Topology, quorum.Nodes, quorum.StepNodes, quorum.AtOnce, quorum.FailoverLag = cluster.Independent, 4, 2, 3, 0
	calm.AtOnce = 0
	for name, c := range map[string]struct {
		Bounds
		kinds int
	}{"a primary": {everyFault, 6}, "a quorum": {quorum, 5}, "no fault": {calm, 0}} {
		seen, mostAtOnce, longest := map[string]bool{}, 0, time.Duration(0)
		base := parse(t, "length: 30ttl")
		for seed := range uint64(200) {
			s, _ := Within(base, options(seed, c.Topology), c.Bounds)
			if seed < 10 { // validation is slow
				if err := s.Validate(); err != nil {
					t.Fatalf("%s, seed %d: %v", name, seed, err)
				}
			}
			faults, work := checkWithin(t, fmt.Sprint(name, ", seed ", seed), s, c.Bounds)
			maps.Copy(seen, faults)
			mostAtOnce, longest = max(mostAtOnce, len(faults)), max(longest, work)
		}
		if len(seen) != c.kinds || mostAtOnce != c.AtOnce || longest != c.Work {
			t.Errorf("%s: the runs have %v, up to %d at once, and work of up to %v", name, seen, mostAtOnce, longest)
		}
	}
}

// checkWithin fails unless a scenario is within the bounds. It returns its faults and its longest work.
func checkWithin(t *testing.T, name string, s *scenarios.Scenario, b Bounds) (map[string]bool, time.Duration) {
	t.Helper()
	topology := s.Topology[scenarios.Default]
	if topology != b.Topology || s.NodesOf(topology) != b.Nodes || s.Final.Heal {
		t.Fatalf("%s: %+v", name, s)
	}
	faults, work := map[string]bool{}, time.Duration(0)
	for _, step := range s.Nemesis {
		key, isWithin := faultOf(step, b)
		if !isWithin || faults[key] {
			t.Errorf("%s: %+v is not within the bounds", name, step)
		}
		if key != "" {
			faults[key] = true
		}
	}
	for _, client := range names(s.Clients, cluster.ClientName) {
		w := s.Workload.For(client)
		work = max(work, w.HoldAt(client, 0, ttl), w.Hold.Of(ttl))
	}
	return faults, work
}

func TestARunWithinBoundsFollowsFromItsSeed(t *testing.T) {
	test := Test{Seed: 5, TTL: ttl, Bounds: everyFault, TimeLimit: time.Minute}
	all := slices.Collect(Runs(test))
	last := all[len(all)-1]
	test.Seed, test.TimeLimit = last.Seed, last.Length
	last.Round = 0
	if again := slices.Collect(Runs(test)); len(all) < 2 || !reflect.DeepEqual(again, []Run{last}) {
		t.Errorf("the last of %v is replayed as %v", all, again)
	}
	s, _ := Within(parse(t, "length: 30ttl"), options(last.Seed, cluster.Replicated), everyFault)
	if s.Length.Of(ttl) != last.Length {
		t.Errorf("the scenario lasts %v, and the run %v", s.Length, last.Length)
	}
}

func TestAFailoverKeepsItsDowntime(t *testing.T) {
	steps := Failover(nemesis.Trigger{}, 2, everyFault.FailoverLag, everyFault.FailoverDowntime)
	for i := range steps {
		isOutage := i == len(steps)-1
		if everyFault.AllowPart(slices.Delete(slices.Clone(steps), i, i+1)) == isOutage {
			t.Errorf("without %+v, the steps are allowed: %v", steps[i], isOutage)
		}
	}
}
