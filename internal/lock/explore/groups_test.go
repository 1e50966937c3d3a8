package explore

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/checker/judge/baselinev1"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/engine/blame"
	"github.com/holdfast-io/holdfast/internal/engine/pool"
	"github.com/holdfast-io/holdfast/internal/lock/harness/simulator"
	"github.com/holdfast-io/holdfast/internal/lock/verdict"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Shorthands for the tables below.
type reportsFound = checker.Found

const time5 = 5 * time.Second

// violating makes a run with violations, "exclusion overrun" each, optionally followed by an exemption.
func violating(words ...string) judge.Run {
	var r judge.Run
	for _, w := range words {
		check, kind, _ := strings.Cut(w, " ")
		kind, exemption, _ := strings.Cut(kind, " ")
		v := checker.Found{Kind: kind, Summary: w, Exemption: exemption}
		if e := judge.ExemptionOf(v); e != nil {
			v.Severity = e.Severity
		}
		r.Checks = append(r.Checks, checker.Result{
			Name: check, Verdict: checker.Violation, Applies: true, Kind: kind,
			Violations: []checker.Found{v},
		})
	}
	return r
}

func planWith(faults ...fault) plan {
	return plan{faults: faults, scenario: &scenarios.Scenario{Name: "explore-basic"}, base: &scenarios.Scenario{}}
}

var lostKey = fault{kind: "deleted keys", loses: true, at: point{struck: "SET in acquire", node: "n1", at: 7}}

func TestReadings(t *testing.T) {
	slow := fault{kind: "slow reply", size: 0.3, at: point{struck: "SET in acquire", at: 3}}
	died := verdict.Failed(judge.Run{}, fmt.Errorf("%w during the run: EOF\npanic: oh no\n\ngoroutine 1 [running]:\n"+
		"github.com/holdfast-io/holdfast/impl/basic.(*Lock).Acquire(0x1)\n\t/x/basic.go:1\n", pool.ErrDied))
	hung := verdict.Failed(judge.Run{}, fmt.Errorf("%w: why\ngoroutine 1", blame.ErrLockHangs))
	for name, c := range map[string]struct {
		plan plan
		run  judge.Run
		want string
	}{
		"nothing":           {plan: planWith(slow), want: "excused false refused false failure "},
		"gravest first":     {plan: planWith(slow), run: violating("liveness no-grant", "exclusion broken"), want: "exclusion/broken liveness/no-grant excused false refused false failure "},
		"bugs first":        {plan: planWith(slow), run: violating("exclusion overrun no-renewal", "liveness no-grant"), want: "liveness/no-grant exclusion/overrun excused false refused false failure "},
		"lost key":          {plan: planWith(lostKey), run: violating("exclusion broken data-loss"), want: "exclusion/broken excused true refused false failure "},
		"lost key, and own": {plan: planWith(lostKey), run: violating("exclusion broken data-loss", "liveness no-grant"), want: "liveness/no-grant excused false refused false failure "},
		"lost vote":         {plan: planWith(lostKey), run: violating("exclusion broken vote-loss"), want: "exclusion/broken excused false refused false failure "},
		"invalid TTL":       {plan: plan{refusable: true}, run: violating("liveness no-grant invalid-ttl"), want: "excused false refused true failure "},
		"panic":             {plan: planWith(slow), run: died, want: "conduct/panic excused false refused false failure "},
		"hang":              {plan: planWith(slow), run: hung, want: "conduct/hang excused false refused false failure "},
		"slow machine":      {plan: planWith(slow), run: judge.Run{Error: simulator.ErrHangs.Error() + " within 20s"}, want: "excused false refused false failure the simulation did not finish within 20s"},
		"leak":              {plan: planWith(slow), run: judge.Run{Leaks: []string{"a renewer\nstack"}}, want: "leak/leak excused false refused false failure "},
		"refused":           {plan: plan{refusable: true}, run: judge.Run{Error: "build lock basic for c1: no", Failure: judge.FailureNotBuilt}, want: "excused false refused true failure "},
		"not refusable":     {plan: planWith(slow), run: judge.Run{Error: "build lock x", Failure: judge.FailureNotBuilt}, want: "excused false refused false failure build lock x"},
		"checker": {plan: planWith(slow), run: judge.Run{Checks: []checker.Result{
			{Name: "updates", Applies: true, Verdict: checker.Error, Reason: "fell over"}}}, want: "excused false refused false failure updates: fell over"},
	} {
		s := newSorter()
		got := s.assess(c.plan, c.run)
		var b strings.Builder
		for _, v := range got.Symptoms {
			fmt.Fprintf(&b, "%s/%s ", v.Check, v.Kind)
		}
		fmt.Fprintf(&b, "excused %v refused %v failure %s", got.Excused, got.Refused, got.Failure)
		if b.String() != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, b.String(), c.want)
		}
	}
}

// TestGroupsKeepTheShortestPlan: fewest faults, then the smallest, then the
// earliest; all are counted.
func TestGroupsKeepTheShortestPlan(t *testing.T) {
	s := newSorter()
	add := func(run judge.Run, faults ...fault) {
		p := planWith(faults...)
		s.add(p, s.assess(p, run))
	}
	pause := func(size float64, at int) fault {
		return fault{kind: "client pause", size: size, stops: size > 1, at: point{
			at: at, struck: "worked", client: "c1", when: nemesis.Trigger{Nth: at}}}
	}
	overrun := violating("exclusion overrun", "updates lost-update")
	add(overrun, pause(1.2, 1))
	add(overrun, pause(0.5, 9))
	add(overrun, pause(0.5, 4))
	add(violating("exclusion overrun"), pause(0.5, 6))
	add(violating("exclusion broken data-loss"), lostKey)
	add(violating("liveness no-grant"), pause(0.5, 6))
	add(judge.Run{Leaks: []string{"x"}}, pause(0.5, 6))
	add(violating("conduct panic"), pause(0.5, 6))
	var got []string
	for _, g := range s.sorted() {
		got = append(got, fmt.Sprintf("%s %s, %s, %d %v", g.Check, g.Kind, g.Plan, g.Plans, g.Also))
	}
	want := []string{
		"conduct panic, client pause of 0.5 TTL at worked 6 of c1, 1 map[]",
		"liveness no-grant, client pause of 0.5 TTL at worked 6 of c1, 1 map[]",
		"leak leak, client pause of 0.5 TTL at worked 6 of c1, 1 map[]",
		"exclusion overrun, client pause of 0.5 TTL at worked 4 of c1, 4 map[updates lost-update:3]",
		"exclusion broken, deleted keys at SET in acquire 0 of , 1 map[]",
	}
	if !slices.Equal(got, want) {
		t.Errorf("\n got %s\nwant %s", strings.Join(got, "\n     "), strings.Join(want, "\n     "))
	}
}

// TestNoDefectHidesBehindAGroup: a defect that a group's shortest run lacks gets a group of its own.
func TestNoDefectHidesBehindAGroup(t *testing.T) {
	s := newSorter()
	for size, run := range []judge.Run{violating("exclusion broken"), violating("exclusion broken", "load storm")} {
		p := planWith(fault{kind: "node stall", size: float64(size + 1)})
		s.add(p, s.assess(p, run))
	}
	if groups := s.sorted(); len(groups) != 2 || groups[1].Kind != checker.Storm {
		t.Errorf("groups: %+v", groups)
	}
}

// script is a small history: events in words.
func script(lines ...string) *history.History {
	h := &history.History{}
	for i, line := range lines {
		w := strings.Fields(line)
		ev := history.Event{T: int64(i)}
		switch {
		case w[0] == "final":
			ev.Op = &history.Op{F: history.Phase, Error: history.Final, Type: history.Note}
		case w[1] == "n1": // client node command reply key
			ev.Server = &history.Server{Client: w[0], Node: w[1], Cmd: w[2], Reply: w[3], Key: w[4]}
			if w[4] == "fence" { // the second key of the command before
				ev.T--
			}
		default:
			ev.Op = &history.Op{Client: w[0], F: w[1], Type: history.Type(w[2])}
		}
		h.Events = append(h.Events, ev)
	}
	return h
}

func places(points []point) []string {
	var out []string
	for _, p := range points {
		out = append(out, fmt.Sprintf("%s / %s / %d / %v", p.where(), p.struck, p.when.Nth, p.fires))
	}
	return out
}

func TestPoints(t *testing.T) {
	got := places(pointsOf(script(
		"c1 acquire invoke", "c1 n1 EVALSHA NOSCRIPT key", "c1 n1 EVAL 1 key", "c1 n1 EVAL 1 fence", "c1 acquire ok",
		"c1 read invoke", "c1 n1 EVALSHA 1 key", "c1 worked note", "c1 release invoke", "c1 n1 EVALSHA 1 key", "c1 release ok",
		"final", "c1 acquire invoke",
	)))
	want := []string{
		"acquire invoke 1 of c1 / acquire invoke / 1 / true",
		"EVALSHA 1 from c1 to n1 / EVAL in acquire / 0 / false",
		"EVAL 1 from c1 to n1 / EVAL in acquire / 1 / true",
		"acquire ok 1 of c1 / acquire ok / 1 / true",
		"read invoke 1 of c1 / read invoke / 1 / true",
		"EVALSHA 2 from c1 to n1 / EVAL in the background / 3 / true", // after the two keys of one EVAL
		"worked 1 of c1 / worked / 1 / true",
		"release invoke 1 of c1 / release invoke / 1 / true",
		"EVALSHA 3 from c1 to n1 / EVAL in release / 4 / true",
		"release ok 1 of c1 / release ok / 1 / true",
	}
	if !slices.Equal(got, want) {
		t.Errorf("\n got %s\nwant %s", strings.Join(got, "\n     "), strings.Join(want, "\n     "))
	}
}

// Of a series of polls or refused attempts, only the first and the last get faults.
func TestPointsThatAreAlike(t *testing.T) {
	polls := []string{"c2 acquire invoke"}
	for range 9 {
		polls = append(polls, "c2 n1 SET nil key")
	}
	got := places(pointsOf(script(append(polls, "c2 n1 SET OK key", "c2 acquire ok")...)))
	if len(got) != 5 || !strings.HasPrefix(got[1], "SET 1 ") || !strings.HasPrefix(got[2], "SET 9 ") || !strings.HasPrefix(got[3], "SET 10 ") {
		t.Errorf("polls: %s", strings.Join(got, "\n"))
	}
	var tries []string
	for range 6 {
		tries = append(tries, "c2 acquire invoke", "c2 n1 SET nil key", "c1 worked note", "c2 acquire fail")
	}
	got = places(pointsOf(script(tries...)))
	var own []string
	for _, g := range got {
		if strings.Contains(g, "c2") {
			own = append(own, g)
		}
	}
	if len(own) != 6 || !strings.HasPrefix(own[1], "SET 1 ") || !strings.HasPrefix(own[4], "SET 6 ") {
		t.Errorf("attempts: %s", strings.Join(own, "\n"))
	}
}

func TestFaultsAtAPoint(t *testing.T) {
	count := func(p point) map[string]int {
		out := map[string]int{}
		for _, b := range faultsAt(p, 0) {
			out[b.kind]++
		}
		return out
	}
	command := count(point{cmd: "SET", client: "c1", node: "n1", nth: 1, fires: true, calling: true})
	for kind, n := range map[string]int{
		"lost reply": 1, cutBefore: 1, cutAfter: 1, "slow request": 2, "slow reply": 2, "client pause": 2, "cancelled context": 1,
		"client crash": 1, "node stall": 2, "node restart with its data": 1, "node restart without data": 1,
		"error replies": 5, "script flush": 1, "deleted keys": 1,
	} {
		if command[kind] != n {
			t.Errorf("a command has %d of %s, want %d", command[kind], kind, n)
		}
	}
	if unknown := count(point{cmd: "EVALSHA", client: "c1", node: "n1", nth: 1}); len(unknown) != 4 || unknown["client pause"] > 0 {
		t.Errorf("a script that the node does not know: %v", unknown)
	}
	if note := count(point{struck: "worked", client: "c1", fires: true}); len(note) != 2 || note["client pause"] != 2 {
		t.Errorf("a step: %v", note)
	}
	if call := count(point{struck: "release invoke", client: "c1", fires: true, invoke: true}); call["cancelled context"] != 1 {
		t.Errorf("an invoke: %v", call)
	}
}

// A holder paused between checking its validity and writing is excused, unless the lock reports no
// validity.
func TestAWriteThatNoLockCanStop(t *testing.T) {
	keep := causes("client pause at write invoke")
	f := explored(t, Exploration{Lock: "pubsub", keep: keep})
	if len(f.Groups) != 1 || !f.Groups[0].Excused || !strings.Contains(f.Groups[0].Remark, "checks fencing tokens") || f.ExitCode() != judge.ExitExpected {
		t.Errorf("exit code %d: %+v", f.ExitCode(), f.Groups)
	}
	if f = explored(t, Exploration{Lock: "basic", keep: keep}); f.ExitCode() != judge.ExitViolation {
		t.Errorf("a lock that reports no end has passed: %s", titles(f))
	}
}

func TestADirectedPlanAddsAnotherCallOfAKnownBug(t *testing.T) {
	s := newSorter()
	for _, c := range []struct {
		call string
		want int
	}{{"release", 1}, {"release", 1}, {"extend", 2}} {
		run := violating("answers yes-but-gone")
		run.Triggers, run.Checks[0].Violations[0].Call = []string{"delay"}, c.call
		p := planWith(fault{kind: fmt.Sprint("plan ", len(s.groups))})
		p.directed = true
		s.add(p, s.assess(p, run))
		if len(s.groups) != c.want {
			t.Errorf("after a wrong answer of %s there are %d groups, want %d", c.call, len(s.groups), c.want)
		}
	}
}

func TestAKnownBugHidesOnlyItsEffectsInADirectedPlan(t *testing.T) {
	const known = "validity no-drift"
	for _, c := range []struct {
		beside           string
		isDrawn, isAdded bool
	}{
		{"answers yes-after-error", false, true},
		{"exclusion broken", false, false},
		{"answers yes-after-error", true, false},
	} {
		s, calm := newSorter(), planWith(fault{kind: judge.NoFault})
		first := s.assess(calm, violating(known))
		s.add(calm, first)
		s.recordUsual(first)
		p := planWith(fault{kind: "a plan" + judge.DirectedSuffix})
		p.directed, p.drawn = !c.isDrawn, c.isDrawn
		s.add(p, s.assess(p, violating(known, c.beside)))
		groups := s.sorted()
		i := slices.IndexFunc(groups, func(g Group) bool { return g.Check != checks.Validity })
		if i >= 0 != c.isAdded {
			t.Errorf("%+v: the groups are %+v", c, groups)
		}
		names := func(n judge.NewerRuns) bool { return strings.Contains(groups[i].Cause, n.Scenario) }
		if i >= 0 && !slices.ContainsFunc(baselinev1.NewerRuns(baselinev1.Schema), names) {
			t.Errorf("%q fails an unchanged lock with a baseline of v1", groups[i].Cause)
		}
	}
}

func TestAPlanWhoseFaultIsNeverTriggeredIsNotTested(t *testing.T) {
	for untriggered, wantGaps := range []int{0, 1} {
		x := &searcher{sorter: newSorter(), findings: &Findings{}}
		p := planWith(fault{kind: "slow reply", at: point{struck: "Txn", cmd: "Txn", nth: 1, client: "c2", node: "n1"}})
		p.class = "slow reply"
		figures := map[string]float64{checker.FigureUnstruck: float64(untriggered)}
		x.take(p, judge.Run{Checks: []checker.Result{
			{Name: checks.Exclusion, Applies: true, Verdict: checker.Pass},
			{Name: checks.Coverage, Applies: true, Verdict: checker.Pass, Figures: figures},
		}})
		gaps := x.Cases(x.findings, nil)[0].Omitted
		if len(gaps) != wantGaps || wantGaps > 0 && !strings.Contains(gaps[0], p.describe()) {
			t.Errorf("with %d untriggered faults, the gaps are %q", untriggered, gaps)
		}
	}
}
