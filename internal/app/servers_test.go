package app_test

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/app/deployment"
	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	_ "github.com/holdfast-io/holdfast/internal/servers/simservers"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

var sentinel, sharded = deployment.Deployment{Topology: cluster.Sentinel}, deployment.Deployment{Topology: cluster.RedisCluster}

func needServers(t *testing.T) {
	t.Helper()
	needs.Programs(t, "cc", "redis-server")
}

func replay(t *testing.T, a *runner.App, d deployment.Deployment, text string) ([]*finding.Finding, *judge.Report) {
	t.Helper()
	plan, err := plan.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return runSearch(t, a, search.Search{Options: options.Options{Workers: 2, Fenced: true}, Deployment: d, Only: &plan})
}

func TestADeploymentThatCannotRunIsUnknown(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	for want, d := range map[string]deployment.Deployment{"the topology sentinel runs on real servers, but ": sentinel, "an election needs --topology": {}} {
		_, report := replay(t, shop{}.app(), d, "0s,0s/1m/w1/election/1/0s")
		if got := report.Cases[0].Run.Checks[0].Reason; report.ExitCode != judge.ExitUnknown || !strings.Contains(got, want) {
			t.Errorf("%+v: exit code %d because %q, want %q", d, report.ExitCode, got, want)
		}
	}
}
