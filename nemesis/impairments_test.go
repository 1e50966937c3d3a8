package nemesis

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
)

// during returns a step from one second to another.
func during(from, to int, f Fault) Step {
	return Step{When: Trigger{At: seconds(from)}, For: seconds(to - from), Fault: f}
}

func seconds(n int) Span { return Span{Fixed: time.Duration(n) * time.Second} }

// roundedLog returns the calls without the nanoseconds that order them.
func roundedLog(f *fake) string {
	var out []string
	for _, call := range f.log() {
		words := strings.Fields(call)
		for i, word := range words {
			if d, err := time.ParseDuration(word); err == nil {
				words[i] = d.Round(time.Millisecond).String()
			}
		}
		out = append(out, strings.Join(words, " "))
	}
	return strings.Join(out, ", ")
}

// skips returns the reasons of the skipped faults.
func skips(f *fake) (reasons []string) {
	for _, ev := range f.events {
		if n := ev.Nemesis; n != nil && n.Phase == history.Skipped {
			reasons = append(reasons, n.What)
		}
	}
	return reasons
}

var (
	c1, n1, n2 = []string{"c1"}, []string{"n1"}, []string{"n2"}

	drop  = Cut{From: c1, To: n1, Direction: Requests}
	reset = Cut{From: c1, To: n1, Direction: Requests, Mode: cluster.Reset}
)

func slower(by int) Delay { return Delay{From: c1, To: n1, Direction: Requests, By: seconds(by)} }

func TestTheWorldGetsOnlyChangesOfTheCombination(t *testing.T) {
	for name, c := range map[string]struct {
		plan Plan
		want string
	}{
		"a state lasts until its last claim ends": {
			Plan{during(1, 3, Pause{Client: "c1"}), during(2, 4, Pause{Client: "c1"})}, "1s pause c1, 4s resume c1"},
		"a restart loses the most that any claim asks": {
			Plan{
				during(1, 6, Kill{}), during(2, 3, Kill{Data: cluster.Lose}), during(4, 5, Kill{Data: cluster.Fsynced}),
			},
			"1s kill n1, 6s restart n1 lose"},
		"the next outage starts afresh": {
			Plan{during(1, 2, Kill{Data: cluster.Lose}), during(3, 4, Kill{})},
			"1s kill n1, 2s restart n1 lose, 3s kill n1, 4s restart n1 keep"},
		"a stall outlasts a kill": {
			Plan{during(1, 4, Stall{}), during(2, 3, Kill{})},
			"1s stall n1, 2s kill n1, 3s restart n1 keep, 3s stall n1, 4s unstall n1"},
		"down outranks stalled": {Plan{during(1, 4, Kill{}), during(2, 3, Stall{})}, "1s kill n1, 4s restart n1 keep"},
		"reset outranks drop": {
			Plan{during(1, 6, drop), during(2, 5, reset), during(3, 4, drop)},
			"1s cut c1->n1 drop, 2s cut c1->n1 reset, 5s cut c1->n1 drop, 6s mend c1->n1"},
		"delays add up": {
			Plan{during(1, 3, slower(1)), during(2, 4, slower(2))},
			"1s delay c1->n1 1s, 2s delay c1->n1 3s, 3s delay c1->n1 2s, 4s delay c1->n1 0s"},
		"the newest error reply counts": {
			Plan{during(1, 4, ErrorReply{Reply: "BUSY"}), during(2, 3, ErrorReply{Reply: "OOM"})},
			`1s error n1 "BUSY", 2s error n1 "OOM", 3s error n1 "BUSY", 4s error n1 ""`},
		"jumps add up": {
			Plan{during(1, 3, Clock{Jump: seconds(7)}), during(2, 4, Clock{Jump: seconds(-2)})},
			"1s jump n1 7s, 2s jump n1 -2s, 3s jump n1 -7s, 4s reset n1"},
		// At 3s the clock has gained 1s and 5s. The second fault alone would have gained 2s.
		"rates multiply": {
			Plan{during(1, 3, Clock{Rate: 2}), during(2, 4, Clock{Rate: 3})},
			"1s rate n1 2, 2s rate n1 6, 3s rate n1 3, 3s jump n1 -4s, 4s reset n1"},
		"a rate leaves a jump alone": {
			Plan{during(1, 5, Clock{Jump: seconds(7)}), during(2, 4, Clock{Rate: 0.5})},
			"1s jump n1 7s, 2s rate n1 0.5, 4s rate n1 1, 4s jump n1 1s, 5s reset n1"},
		"a crashed client is not resumed": {
			Plan{during(1, 3, Pause{Client: "c1"}), during(2, 4, Crash{Client: "c1"})}, "1s pause c1, 2s crash c1"},
		"a link that does not exist is ignored": {
			Plan{during(1, 2, Cut{From: []string{"c1", "n1"}, To: []string{"c2", "resource"}, Direction: Requests})},
			"1s cut c1->resource drop, 1s cut n1->c2 drop, 2s mend c1->resource, 2s mend n1->c2"},
		"a flush reaches the nodes that run": {
			Plan{during(1, 3, Kill{}), during(2, 3, Flush{Node: []string{"n1", "n2"}})},
			"1s kill n1, 2s flush n2 scripts=false, 3s restart n1 keep"},
		"the old primary rejoins": {
			Plan{during(1, 2, Failover{})}, "1s kill n1, 1s promote n2, 2s restart n1 keep"},
		"so does one that has kept running": {Plan{during(1, 2, Failover{Alive: true})}, "1s promote n2, 2s rejoin n1"},
		"without a duration it stays down": {
			Plan{during(1, 3, Kill{}), during(2, 2, Failover{})}, "1s kill n1, 2s promote n2"},
		"a failover passes over a dead replica": {
			Plan{during(1, 4, Kill{Node: n2}), during(2, 3, Failover{Alive: true})},
			"1s kill n2, 2s promote n3, 3s rejoin n1, 4s restart n2 keep"},
	} {
		t.Run(name, func(t *testing.T) {
			withDriver(t, cluster.Replicated, 3, c.plan, func(t *testing.T, f *fake, d *Driver) {
				d.Start()
				time.Sleep(ttl)
				if err := d.HealAll(); err != nil {
					t.Error(err)
				}
				if got := roundedLog(f); got != c.want {
					t.Errorf("got  %s\nwant %s", got, c.want)
				}
				same(t, "unfired", d.Unfired())
			})
		})
	}
}

func TestImpossibleFaultsAreSkipped(t *testing.T) {
	replicas := []string{"replicas"}
	for _, c := range []struct {
		topology      cluster.Topology
		before, fault Fault
		want          string
	}{
		{cluster.Replicated, Kill{}, Flush{}, "n1 is down"},
		{cluster.Replicated, Stall{}, Flush{}, "n1 is stalled"},
		{cluster.Replicated, Kill{Node: replicas}, Failover{}, "n1 has no live replica among n2, n3"},
		{cluster.Replicated, Stall{Node: n2}, Failover{To: "n2"}, "n1 has no live replica among n2"},
		{cluster.Replicated, Stall{Node: n2}, Failover{To: "n1"}, "n1 is the primary already"},
		{cluster.Sentinel, Kill{Node: replicas}, Failover{}, "n1 has no live replica among n2, n3"},
		{cluster.RedisCluster, Migrate{}, Migrate{}, "the lock's slot is being migrated already"},
		{cluster.RedisCluster, Cut{From: n2, To: n1}, Migrate{}, "another fault lies between n1 and n2"},
		{cluster.Single, Crash{Client: "c1"}, Pause{Client: "c1"}, "c1 has crashed or exited"},
		{cluster.Single, Stall{}, Pause{}, "no client holds the lock"},
		{cluster.Replicated, Stall{}, Cut{From: []string{"primary"}, To: n1}, "there is no link between [n1] and [n1]"},
	} {
		plan := Plan{{Fault: c.before}, during(1, 2, c.fault)}
		withDriver(t, c.topology, 3, plan, func(t *testing.T, f *fake, d *Driver) {
			d.Start()
			before := f.log()
			time.Sleep(ttl)
			same(t, c.want+": calls", f.log(), before...)
			same(t, "reasons", skips(f), c.want)
			same(t, c.want+": unfired", d.Unfired(), c.fault.Kind()+" (at 1s)")
			if err := d.HealAll(); err != nil {
				t.Error(err)
			}
		})
	}
}

// A fault that could not be undone has had an effect.
func TestAFailedUndoIsNotSkipped(t *testing.T) {
	broken, busy := errors.New("no such process"), cluster.Impossible("the node is busy")
	for _, c := range []struct{ inject, undo error }{{busy, broken}, {broken, busy}, {busy, busy}} {
		plan := Plan{{Fault: Stall{Node: []string{"nodes"}}}}
		withDriver(t, cluster.Independent, 2, plan, func(t *testing.T, f *fake, d *Driver) {
			f.fail["stall n2"], f.fail["unstall"] = c.inject, c.undo
			d.Start()
			err, wantsBroken := d.HealAll(), c.inject == broken || c.undo == broken
			if !errors.Is(err, ErrInject) || errors.Is(err, broken) != wantsBroken || len(skips(f)) > 0 {
				t.Errorf("%v, then %v: got %v and the skips %v", c.inject, c.undo, err, skips(f))
			}
		})
	}
}

func TestAnImpossibleHealWaitsForOtherFaults(t *testing.T) {
	const done = "move keys n1 to n2"
	for name, c := range map[string]struct {
		stall Step
		want  string
	}{
		"during the run": {during(2, 4, Stall{Node: n2}), "4s unstall n2, 4.1s " + done + ", 4.1s close slot n1 to n2"},
		"at its end":     {during(2, 99, Stall{Node: n2}), "10s unstall n2, 10s " + done + ", 10s close slot n1 to n2"},
	} {
		t.Run(name, func(t *testing.T) {
			plan := Plan{during(1, 3, Migrate{}), c.stall}
			withDriver(t, cluster.RedisCluster, 6, plan, func(t *testing.T, f *fake, d *Driver) {
				d.Start()
				time.Sleep(ttl + time.Microsecond)
				if err := d.HealAll(); err != nil {
					t.Error(err)
				}
				if got := roundedLog(f); !strings.HasSuffix(got, "2s stall n2, "+c.want) {
					t.Errorf("got %s, want it to end with %s", got, c.want)
				}
			})
		})
	}
}

func TestAHealThatStaysImpossibleFailsTheRun(t *testing.T) {
	withDriver(t, cluster.Single, 1, Plan{{Fault: Stall{}}}, func(t *testing.T, f *fake, d *Driver) {
		f.fail["unstall"] = cluster.Impossible("n1 is gone")
		d.Start()
		if err := d.HealAll(); err == nil || time.Since(f.start) != healTimeout {
			t.Errorf("got %v after %v", err, time.Since(f.start))
		}
	})
}

// eventful is a world whose node executes a command as soon as it is resumed.
type eventful struct {
	*fake
	driver *Driver
}

func (e *eventful) Unstall(ctx context.Context, node string) error {
	err := e.fake.Unstall(ctx, node)
	e.driver.Observe(served("c1", node, "SET"))
	return err
}

func TestAHealMayTriggerAFaultOnItsOwnTarget(t *testing.T) {
	plan := Plan{during(1, 2, Stall{}), {When: Trigger{Command: AnyCommand}, For: seconds(1), Fault: Stall{}}}
	withDriver(t, cluster.Single, 1, nil, func(t *testing.T, f *fake, _ *Driver) {
		world := &eventful{fake: f}
		world.driver = NewDriver(plan, world, ttl, f.record)
		world.driver.Start()
		time.Sleep(ttl)
		if got, want := roundedLog(f), "1s stall n1, 2s unstall n1, 2s stall n1, 3s unstall n1"; got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	})
}

func TestALongPlanStaysOnTimeAndInOrder(t *testing.T) {
	const steps = 1000
	plan := slices.Repeat(Plan{during(1, 2, Stall{}), during(0, 2, Stall{})}, steps/2)
	withDriver(t, cluster.Single, 1, plan, func(t *testing.T, f *fake, d *Driver) {
		d.Start()
		time.Sleep(ttl)
		if err := d.HealAll(); err != nil || len(f.events) != 2*steps {
			t.Fatalf("%d events: %v", len(f.events), err)
		}
		timed := f.events[steps/2:] // the others have started inside Start
		for i, ev := range timed {
			late, slot := time.Duration(ev.T)%time.Second, ev.T%1000
			isReserved := slot < firstSlot || slot >= firstSlot+slotCount
			if late > 10*time.Microsecond || isReserved || i > 0 && ev.T == timed[i-1].T {
				t.Fatalf("event %d is at %v", i, time.Duration(ev.T))
			}
		}
	})
}

func TestOnlyDueStepsAreWatched(t *testing.T) {
	var plan Plan
	for i := range 1000 {
		when := Trigger{Op: "read", At: seconds(999 - i)}
		plan = append(plan, during(i, i+1, Stall{}), Step{When: when, Fault: Stall{}})
	}
	l := newWatchlist(plan, ttl)
	read := op("c1", "read", history.Invoke)
	read.T = int64(time.Second)
	if got := l.fire(read); !slices.Equal(got, []int{1997, 1999}) || len(l.due) > 0 {
		t.Errorf("fired %v, and %d steps are still watched", got, len(l.due))
	}
}
