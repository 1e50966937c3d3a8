package app_test

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/app"
	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	_ "github.com/holdfast-io/holdfast/internal/servers/simservers"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

var sentinel, sharded = app.Deployment{Topology: cluster.Sentinel}, app.Deployment{Topology: cluster.RedisCluster}

func needServers(t *testing.T) {
	t.Helper()
	needs.Programs(t, "cc", "redis-server")
}

func replay(t *testing.T, a *app.App, d app.Deployment, text string) ([]*app.Finding, *judge.Report) {
	t.Helper()
	plan, err := app.ParsePlan(text)
	if err != nil {
		t.Fatal(err)
	}
	return search(t, a, app.Search{Options: options.Options{Workers: 2, Fenced: true}, Deployment: d, Only: &plan})
}

func TestADeploymentThatCannotRunIsUnknown(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	for want, d := range map[string]app.Deployment{"the topology sentinel runs on real servers, but ": sentinel, "an election needs --topology": {}} {
		_, report := replay(t, shop{}.app(), d, "0s,0s/1m/w1/election/1/0s")
		if got := report.Cases[0].Run.Checks[0].Reason; report.ExitCode != judge.ExitUnknown || !strings.Contains(got, want) {
			t.Errorf("%+v: exit code %d because %q, want %q", d, report.ExitCode, got, want)
		}
	}
}
