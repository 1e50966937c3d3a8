package judge

import (
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/core/history"
)

// storeRun builds a simulated run on another store than Redis, with a TTL of 10 s. Client cN has the acquisition N.
type storeRun struct{ history.History }

func newStoreRun(topology string, abilities ...string) *storeRun {
	return &storeRun{history.History{Header: history.Header{
		Schema: history.Schema, Lock: "mine", Resource: "plain", World: "sim", Topology: topology, Nodes: 1, Clients: 2,
		TTL: 10 * time.Second, LivenessBound: time.Minute, Abilities: abilities,
	}}}
}

func (r *storeRun) add(seconds float64, e history.Event) *storeRun {
	e.T = int64(seconds * 1e9)
	r.Events = append(r.Events, e)
	return r
}

func (r *storeRun) op(seconds float64, client, f string, kind history.Type) *storeRun {
	n := int(client[1] - '0')
	op := &history.Op{Process: n, Client: client, F: f, Type: kind, Acq: n}
	if kind == history.Fail {
		op.Code = "UNLOCK_FAILED"
	}
	return r.add(seconds, history.Event{Op: op})
}

func (r *storeRun) change(seconds float64, change, client string) *storeRun {
	e := &history.Entry{Change: change, Key: "key of " + client, Client: client}
	if r.Header.Topology == "etcd" {
		e.Session = client
	}
	return r.add(seconds, history.Event{Entry: e})
}

func (r *storeRun) grant(seconds float64, client string) *storeRun {
	r.op(seconds, client, history.Acquire, history.Invoke).change(seconds, history.EntryPut, client)
	return r.op(seconds+0.1, client, history.Acquire, history.OK)
}

func (r *storeRun) fault(from, to float64, kind, what string) *storeRun {
	start := history.Nemesis{ID: 1, Fault: kind, Phase: history.Start, On: []string{"n1"}, What: what}
	stop := start
	stop.Phase = history.Stop
	return r.add(from, history.Event{Nemesis: &start}).add(to, history.Event{Nemesis: &stop})
}

// first returns the first classified violation of a check.
func (r *storeRun) first(t *testing.T, check string) checker.Found {
	t.Helper()
	results := checker.Judge(&r.History)
	Classify(&r.History, results, Setup{})
	i := slices.IndexFunc(results, func(r checker.Result) bool { return r.Name == check && len(r.Violations) > 0 })
	if i < 0 {
		t.Fatalf("%s has no violation: %+v", check, results)
	}
	return results[i].Violations[0]
}

func TestAKeyThatHasSurvivedAFaultClearsTheServers(t *testing.T) {
	for isGone, want := range map[bool]string{false: "", true: undetermined} {
		r := newStoreRun("etcd", "renews", "lost").grant(0, "c1").fault(1, 2, "clock", "n1's clock jumps +2ttl")
		if isGone {
			r.change(3, history.EntryExpired, "c1")
		}
		r.grant(4, "c2").op(5, "c1", history.Worked, history.Note)
		if v := r.first(t, checks.Exclusion); v.Exemption != want {
			t.Errorf("with the key gone = %v, the exemption is %q, want %q", isGone, v.Exemption, want)
		}
	}
}

// After the stall, the new leader gives the abandoned session another TTL.
func TestAFaultExcusesASessionThatEndsLongAfterIt(t *testing.T) {
	r := newStoreRun("etcd", "renews").grant(0, "c1").fault(1, 16, "stall", "n1 stalled")
	r.change(28, history.EntryExpired, "c1").grant(29, "c2").op(30, "c1", history.Worked, history.Note)
	if v := r.first(t, checks.Exclusion); v.Exemption != "no-notification" {
		t.Errorf("the exemption is %q: %s", v.Exemption, v.Summary)
	}
}

func TestARefusedReleaseIsBlamedOnARenewalOnlyAfterOne(t *testing.T) {
	for _, hasRenewed := range []bool{false, true} {
		r := newStoreRun("postgres", "renews").grant(0, "c1")
		if hasRenewed {
			r.change(1, history.EntryPut, "c1")
		}
		r.op(2, "c1", history.Release, history.Invoke).op(2.1, "c1", history.Release, history.Fail)
		v := r.op(9, "c2", history.Acquire, history.Invoke).first(t, checks.Answers)
		if v.Kind != checker.NoButHeld || v.Severity != checks.Bug || (v.Fix != "") != hasRenewed {
			t.Errorf("with a renewal = %v: %s, %s, with the fix %q", hasRenewed, v.Kind, v.Severity, v.Fix)
		}
	}
}

func TestALockThatACutOffReleaseBlocksFailsTheSuite(t *testing.T) {
	for _, c := range []struct {
		scenario, check, kind string
		isTolerated           bool
	}{
		{ReleaseCutOffScenario, checks.Liveness, checker.NoGrant, false},
		{ReleaseCutOffScenario, checks.Conduct, "panic", true},
		{SecondReleaseScenario, checks.Liveness, checker.NoGrant, true},
	} {
		run := &Run{Checks: []checker.Result{{
			Name: c.check, Verdict: checker.Violation, Applies: true, Kind: c.kind,
			Violations: []checker.Found{{Kind: c.kind, Severity: checks.Bug}},
		}}}
		report := &Report{Mode: ModeAuto}
		_, isTolerated := report.secondReleaseGap(&Case{Scenario: c.scenario, Run: run})
		if isTolerated != c.isTolerated {
			t.Errorf("%s in %s: tolerated = %v", c.kind, c.scenario, isTolerated)
		}
	}
}
