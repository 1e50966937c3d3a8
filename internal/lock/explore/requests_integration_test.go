//go:build integration

package explore

import (
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/catalogue"
	"github.com/holdfast-io/holdfast/internal/lock/confirm"
	"github.com/holdfast-io/holdfast/internal/lock/harness"
	"github.com/holdfast-io/holdfast/internal/lock/harness/play"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/world/process"
	"github.com/holdfast-io/holdfast/nemesis"
)

// searchOnStore runs one plan of each class that e keeps. It leaves out the base runs with a short lease.
func searchOnStore(t *testing.T, lock impl.Spec, e Exploration) *Findings {
	t.Helper()
	needs.Programs(t, "cc")
	needs.Met(t, process.AvailableFor(cluster.Topology(lock.Store)))
	lock.FixedTTL = play.DefaultSimTTL
	e.Executor, e.Lock, e.Seed, e.PerClass, e.Auto = runs.Of(lock), lock.Name, 1, 1, true
	e.Executor.Config, e.Executor.Confirm = harness.ConfigOf, confirm.Suspicions
	f, err := e.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if f.ClassesRun == 0 || f.Inconclusive > 0 || len(f.Failures) > 0 {
		t.Errorf("%s: %d classes, %d inconclusive: %v", lock.Name, f.ClassesRun, f.Inconclusive, f.Failures)
	}
	for _, g := range f.Groups {
		t.Logf("%s (%s) after %s: %s", g.Kind, g.Severity, g.Plan, g.Summary)
	}
	return f
}

func TestALostReplyShowsALockThatMistakesItsOwnWrite(t *testing.T) {
	for _, c := range []struct {
		spec  func(isFixed bool) impl.Spec
		cause string
	}{
		{rowLockSpec, "connection cut after statement INSERT in acquire"},
		{keyLockSpec, "connection cut after RPC Txn in acquire"},
	} {
		t.Run(c.spec(false).Store, func(t *testing.T) {
			if c.spec(false).Store == string(cluster.Etcd) {
				needs.LongOnly(t, "each run copies three servers")
			}
			e := Exploration{keep: func(p plan) bool {
				return p.cause() == c.cause && p.usual && p.faults[0].at.mayWrite
			}}
			f := searchOnStore(t, c.spec(false), e)
			if g, ok := f.has(checks.Liveness, checker.NoGrant, c.cause); !ok || g.Severity != checks.Bug {
				t.Errorf("no bug after %q", c.cause)
			}
			if f := searchOnStore(t, c.spec(true), e); len(f.Groups) > 0 || f.Unstruck > 0 {
				t.Errorf("the correct lock has %d findings, and %d faults have missed", len(f.Groups), f.Unstruck)
			}
		})
	}
}

func TestFaultsHitTheRequestsOfAWaiterOnEtcd(t *testing.T) {
	needs.LongOnly(t, "each run copies three servers")
	lock, _ := catalogue.Find("etcd") // the search fails without it
	keep := func(p plan) bool { return isSubscription(p.faults[0].at) }
	if f := searchOnStore(t, lock, Exploration{keep: keep}); f.Unstruck > 0 {
		t.Errorf("these faults were never triggered: %q", f.missed)
	}
}

func hitsRequest(s nemesis.Step) bool {
	return slices.Contains(s.Fault.Needs(), cluster.CanStrike) || slices.Contains(s.Fault.Needs(), cluster.CanLoseReply)
}

func TestFaultsAtRequestsAccuseNoCorrectLock(t *testing.T) {
	needs.LongOnly(t, "each run starts real servers")
	locks := []impl.Spec{rowLockSpec(true), keyLockSpec(true)}
	for _, name := range []string{"postgres", "postgres-advisory", "etcd"} {
		lock, _ := catalogue.Find(name) // the search fails without it
		locks = append(locks, lock)
	}
	for _, lock := range locks {
		t.Run(lock.Name, func(t *testing.T) {
			var all []plan
			e := Exploration{Directed: true, keep: func(p plan) bool {
				all = append(all, p)
				return p.faults[0].at.isRequest || slices.ContainsFunc(p.scenario.Nemesis, hitsRequest)
			}}
			if _, isBuiltIn := catalogue.Find(lock.Name); isBuiltIn {
				e.Drawn = 2 * drawnBatch
			}
			f := searchOnStore(t, lock, e)
			t.Logf("%d runs, %d not struck; %d of %d classes", f.Played, f.Unstruck, f.Classes, classify(all))
			isFalse := func(g Group) bool { return g.Severity == checks.Bug }
			if i := slices.IndexFunc(f.Groups, isFalse); i >= 0 {
				t.Errorf("it is accused of %s after %s", f.Groups[i].Kind, f.Groups[i].Plan)
			}
		})
	}
}
