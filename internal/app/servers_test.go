package app_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/app"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	_ "github.com/holdfast-io/holdfast/internal/servers/simservers"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/race"
)

var sentinel, sharded = app.Deployment{Topology: cluster.Sentinel}, app.Deployment{Topology: cluster.RedisCluster}

func needServers(t *testing.T) {
	t.Helper()
	needs.Programs(t, "cc", "redis-server")
	race.Never(t, "the servers are other processes")
}

func replay(t *testing.T, a *app.App, d app.Deployment, text string) ([]*app.Finding, *judge.Report) {
	t.Helper()
	plan, err := app.ParsePlan(text)
	if err != nil {
		t.Fatal(err)
	}
	return search(t, a, app.Search{Workers: 2, Deployment: d, Only: &plan, Fenced: true})
}

// exclusive works for longer than an election takes. Its check needs a primary, and that no two
// workers were inside at once.
func exclusive() *app.App {
	const key = "lock{b}" // in the first shard of a cluster
	var inside, overlaps atomic.Int32
	return &app.App{
		Setup: app.Func(func(context.Context, app.Env) error { overlaps.Store(0); return nil }),
		Worker: app.Func(func(ctx context.Context, e app.Env) error {
			if !e.Redis.SetNX(ctx, key, fmt.Sprint("worker-", e.Worker), 2*ttl).Val() {
				return nil
			}
			e.Redis.Get(ctx, key)
			if inside.Add(1) > 1 {
				overlaps.Add(1)
			}
			time.Sleep(ttl)
			inside.Add(-1)
			return e.Redis.Del(ctx, key).Err()
		}),
		Check: app.Func(func(ctx context.Context, e app.Env) error {
			if overlaps.Load() > 0 {
				return errors.New("two were inside")
			}
			return e.Redis.Set(ctx, key, "check", 0).Err()
		}),
	}
}

func TestOnlyAFailoverLosesTheLockOnRealServers(t *testing.T) {
	needServers(t)
	for name, d := range map[string]app.Deployment{"sentinel": sentinel, "cluster": sharded, "one server": {Server: "redis-server"}} {
		t.Run(name, func(t *testing.T) {
			const failover = "0s,3.5s/1m/w1/failover/1/0s"
			findings, report := replay(t, exclusive(), d, failover)
			if len(findings) != 1 || findings[0].Violation().Kind != "failover" {
				t.Fatalf("%d findings with the bugs %v, want the limit failover\n%+v", len(findings), bugs(findings), report.NotTested)
			}
			shows := func(text string) bool {
				return slices.ContainsFunc(findings[0].Timeline, func(s checker.Step) bool { return strings.Contains(s.What, text) })
			}
			if !shows("w1's lock{b} is lost") || shows("has been elected") != (d.Topology != "") {
				t.Errorf("the loss or the election is wrong in %+v", findings[0].Timeline)
			}
			if d.Topology == "" {
				return
			}
			if again, _ := replay(t, exclusive(), d, failover); again[0].Run.HistorySHA256 != findings[0].Run.HistorySHA256 {
				t.Error("two traces for one seed")
			}
			// The first plan keeps the lock through an election. In the second, the workers end before it does.
			for _, plan := range []string{"0s,3.5s/1m/w1/election/2/0s", "0s,0s/1m/w1/election/1/0s"} {
				if _, report := replay(t, exclusive(), d, plan); report.ExitCode != judge.ExitExpected {
					t.Errorf("%s: exit code %d with %+v %+v", plan, report.ExitCode, report.Defects, report.NotTested)
				}
			}
		})
	}
}

// The election takes most of the lease, so the trace does not prove that a renewer could have kept it.
func TestALeaseThatEndsSoonAfterAnElectionIsALimit(t *testing.T) {
	needServers(t)
	findings, _ := replay(t, shop{work: 7 * time.Second, renews: true, renewerDies: true}.app(), sentinel, "0s,5.2s/1m/w1/election/3/0s")
	if len(findings) != 1 || findings[0].Violation().Kind != "delayed-holder" {
		t.Errorf("%d findings with the bugs %v, want only the limit delayed-holder", len(findings), bugs(findings))
	}
}

func TestVerdictsOnSentinelAreThoseOfTheModel(t *testing.T) {
	needServers(t)
	needs.LongOnly(t, "it makes several searches on real servers")
	for s, want := range map[shop]string{
		{}: "", {work: 7 * time.Second, renews: true}: "", {asks: true}: "",
		{plainDelete: true}: "foreign-release", {releasesEarly: true}: "write-after-release",
	} {
		findings, report := search(t, s.app(), app.Search{Deployment: sentinel})
		if got := strings.Join(bugs(findings), " "); got != want || want == "" && report.ExitCode != judge.ExitExpected {
			t.Errorf("%+v: bugs %q and exit code %d, want %q\n%+v", s, got, report.ExitCode, want, report.Defects)
		}
	}
}

func TestADeploymentThatCannotRunIsUnknown(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	for d, want := range map[app.Deployment]string{sentinel: "the topology sentinel runs on real servers, but ", {}: "an election needs --topology"} {
		_, report := replay(t, shop{}.app(), d, "0s,0s/1m/w1/election/1/0s")
		if got := report.Cases[0].Run.Checks[0].Reason; report.ExitCode != judge.ExitUnknown || !strings.Contains(got, want) {
			t.Errorf("%+v: exit code %d because %q, want %q", d, report.ExitCode, got, want)
		}
	}
}
