package gate_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/own"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/auto"
	"github.com/holdfast-io/holdfast/internal/lock/bounds"
	"github.com/holdfast-io/holdfast/internal/lock/gate"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/reports"
)

// deploymentGate returns the automatic suite for a lock within the given bounds.
func deploymentGate(t *testing.T, lock impl.Spec, bounds string) gate.Gate {
	t.Helper()
	g := gate.Gate{Suite: gate.Automatic(auto.Whole, lock.Name), Runner: runs.Runner{Executor: runs.Of(lock)}}
	g.Locks = gate.Locks{Find: g.Runner.Executor.Find}
	e := &g.Suite.Entries[0]
	e.Within, e.Seeds = filepath.Join(t.TempDir(), "team.yaml"), 1
	if err := os.WriteFile(e.Within, []byte(bounds), 0o644); err != nil {
		t.Fatal(err)
	}
	return g
}

// playJobs runs some of the gate's jobs.
func playJobs(t *testing.T, g gate.Gate, isSelected func(gate.Job) bool) *judge.Report {
	t.Helper()
	jobs, id, err := g.Plan(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return g.Play(t.Context(), slices.DeleteFunc(jobs, func(j gate.Job) bool { return !isSelected(j) }), id)
}

// withLease returns the basic lock with a lease that differs from its TTL.
func withLease(change time.Duration) impl.Spec {
	lock := basicLock()
	build := lock.New
	lock.New = func(env impl.Env) (impl.Lock, error) {
		env.TTL += change
		return build(env)
	}
	return lock
}

// stored returns a baseline as its file has it.
func stored(t *testing.T, b *archive.Baseline) *archive.Baseline {
	t.Helper()
	path := filepath.Join(t.TempDir(), "baseline.json")
	if err := b.Write(path); err != nil {
		t.Fatal(err)
	}
	read, err := archive.ReadBaseline(path)
	if err != nil {
		t.Fatal(err)
	}
	return read
}

func newKinds(r *judge.Report) (kinds []string) {
	for _, f := range r.Findings {
		if !f.Known {
			kinds = append(kinds, f.Kind)
		}
	}
	return kinds
}

func TestABaselineKeepsAnUnsafeLockFromGettingWorse(t *testing.T) {
	const unsafe = "{ttl: 8s, work: 3s, pause: 6s, harm: [lost-update]"
	run := func(lock impl.Spec, bounds string, b *archive.Baseline, seed uint64) *judge.Report {
		g := deploymentGate(t, lock, bounds)
		g.Baseline, g.Suite.Entries[0].Seed = b, seed
		result := playJobs(t, g, gate.Job.IsMargin)
		if got := result.Cases[0].Seed; got != 1 {
			t.Errorf("the sizes were measured with the seed %d", got)
		}
		return result
	}
	first := run(basicLock(), unsafe+"}", nil, 1)
	if first.ExitCode != judge.ExitViolation {
		t.Fatalf("without a baseline, the gate exits with %d", first.ExitCode)
	}
	baseline := stored(t, new(archive.Baseline).Updated(first))
	for _, c := range []struct {
		name, more string
		lease      time.Duration
		newKinds   []string
		isRecorded bool
	}{
		{name: "unchanged", isRecorded: true},
		{name: "a difference that rounding can make", lease: -20 * time.Millisecond, isRecorded: true},
		{name: "shorter", lease: -time.Second, newKinds: []string{"lost-update by pause", "lost-update by work"}},
		{name: "another cause", more: ", crash: {aof: none}", newKinds: []string{"lost-update after crash"}},
		{name: "better, so that the harm needs a further fault", lease: 2 * time.Second, more: ", clock-step: {by: 2s}"},
	} {
		result := run(withLease(c.lease), unsafe+c.more+"}", baseline, 7)
		hasPassed := result.ExitCode == judge.ExitExpected
		if kinds := newKinds(result); !slices.Equal(kinds, c.newKinds) || hasPassed != (len(kinds) == 0) {
			t.Errorf("%s: exit code %d with the new findings %q", c.name, result.ExitCode, kinds)
		}
		forms := formsOf(t, result)
		checkGateSchema(t, forms["json"])
		read, err := reports.ReadGate(strings.NewReader(forms["json"]))
		if err != nil || !strings.Contains(forms["text"], "pause up to") {
			t.Fatalf("%s: %v\n%s", c.name, err, forms["text"])
		}
		updated := stored(t, baseline.Updated(result))
		if slices.Equal(updated.Findings, baseline.Findings) != c.isRecorded {
			t.Errorf("%s: the updated baseline has %v", c.name, updated.Findings)
		}
		read.Adopt(&judge.Baseline{Findings: updated.Findings})
		if read.ExitCode != judge.ExitExpected {
			t.Errorf("%s: with the updated baseline, the gate exits with %d", c.name, read.ExitCode)
		}
	}
}

func TestAMisspelledToleranceIsRefused(t *testing.T) {
	valid := judge.Finding{Check: judge.ToleranceCheck, Tolerates: "1s"}
	every, err := bounds.Parse("bounds.yaml", []byte("{ttl: 10s, work: 1s, pause: 1s, clock-step: {by: 1s}, "+
		"late-message: 1s, cut-off: 1s, clock-rate: 1%, crash: {aof: none}, failover: {lag: 1s}}"))
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range every.Dimensions() {
		valid.Kind = fmt.Sprint(bounds.TwoHolders, " by ", d)
		if err := judge.CheckTolerance(valid); (err == nil) == (d == bounds.TTL) {
			t.Errorf("%s: %v", valid.Kind, err)
		}
	}
	for _, f := range []judge.Finding{
		{Check: "tolerence", Kind: "lost-update by pause", Tolerates: "1s"},
		{Check: judge.ToleranceCheck, Kind: "lost-update by puase", Tolerates: "1s"},
	} {
		if judge.CheckTolerance(f) == nil {
			t.Errorf("%+v is accepted", f)
		}
	}
}

func TestASizeThatCannotBeComparedIsUnknown(t *testing.T) {
	g := deploymentGate(t, basicLock(), "{ttl: 8s, work: 3s, harm: [lost-update]}")
	result := playJobs(t, g, gate.Job.IsMargin)
	baseline := new(archive.Baseline).Updated(result)
	result.Cases[0].Margin.Tolerances[0].Size = ""
	result.Evaluate()
	if result.ExitCode != judge.ExitExpected {
		t.Errorf("without a baseline, the gate exits with %d", result.ExitCode)
	}
	result.Adopt(&judge.Baseline{Findings: baseline.Findings})
	if result.ExitCode != judge.ExitUnknown {
		t.Errorf("with a recorded size, the gate exits with %d", result.ExitCode)
	}
}

func TestALockThatFinishesNoJobDoesNotPass(t *testing.T) {
	g := deploymentGate(t, basicLock(), "{ttl: 8s, work: 20s, resource: issuing, harm: [lost-update]}")
	if result := playJobs(t, g, gate.Job.IsMargin); result.ExitCode != judge.ExitUnknown {
		t.Errorf("the gate exits with %d:\n%s", result.ExitCode, formsOf(t, result)["text"])
	}
}

func redlock() impl.Spec {
	all := own.All()
	return all[slices.IndexFunc(all, func(s impl.Spec) bool { return s.Name == "redlock" })]
}

func TestTheBoundsDeployTheWholeSuite(t *testing.T) {
	g := deploymentGate(t, redlock(), "{nodes: 3, ttl: 8s, work: 20s}")
	selected := []string{"calm", "slow-work", "even-nodes", "crash-restart-amnesia"}
	result := playJobs(t, g, func(j gate.Job) bool { return slices.Contains(selected, j.Name) })
	if len(result.Cases) != 3 || !strings.Contains(strings.Join(result.Cases[0].Omitted, ""), "even-nodes") {
		t.Fatalf("%d cases; not tested: %v", len(result.Cases), result.NotTested)
	}
	for _, c := range result.Cases {
		isDeployed := c.Run.Nodes == 3 && c.Run.TTLNanos == int64(8*time.Second)
		if !isDeployed || !strings.Contains(c.Repeat, "--nodes 3") {
			t.Errorf("%s has run on %d nodes with a TTL of %d ns", c.Repeat, c.Run.Nodes, c.Run.TTLNanos)
		}
		if isLong := c.Run.VirtualSeconds > 60; isLong != (c.Scenario == "slow-work") {
			t.Errorf("%s has lasted %gs", c.Repeat, c.Run.VirtualSeconds)
		}
		if c.Scenario == "crash-restart-amnesia" && c.Run.Outcome != "broken" {
			t.Errorf("the outcome of the restart of the node in the middle is %s", c.Run.Outcome)
		}
	}
}
