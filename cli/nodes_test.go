package cli

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
)

func TestBadNodesAndBoundsAreUsageErrors(t *testing.T) {
	t.Chdir(t.TempDir())
	put(t, "pauses.csv", "# observed 24h\npause_ms\n1\n")
	put(t, "typo.yaml", "work: 5s\nnodse: 3\n")
	for args, want := range map[string]string{
		"run calm --lock redlock --nodes 0":                     "between 1 and 9",
		"run random-faults --nodes -1":                          "between 1 and 9",
		"gate --lock redlock --nodes 10":                        "between 1 and 9",
		"explore redlock --nodes 0":                             "between 1 and 9",
		"risk --lock redlock --nodes 10 " + riskInputs:          "between 1 and 9",
		"gate --lock redlock --within missing.yaml":             "missing.yaml",
		"gate --lock redlock --within typo.yaml":                "typo.yaml:2:",
		"gate --lock redlock --within=":                         "--within is empty",
		"gate --lock basic --within example --topology cluster": "cannot be searched",
		"risk --lock basic --within missing.yaml " + riskInputs: "missing.yaml",
	} {
		invoke(t, strings.Fields(args)...).want(t, exitUsage, want)
	}
}

func TestARunShowsAndKeepsItsNodes(t *testing.T) {
	t.Chdir(t.TempDir())
	invoke(t, "run", "crash-restart-amnesia", "--lock", "redlock", "--nodes", "3").
		want(t, judge.ExitExpected, "--nodes 3", "3 nodes", "n2 killed")
	invoke(t, "replay", "runs/crash-restart-amnesia/redlock/sim-nodes3-1").want(t, judge.ExitExpected)
	invoke(t, "run", "crash-restart-amnesia", "--lock", "redlock", "--nodes", "4").
		want(t, judge.ExitUnknown, "an odd number")
	invoke(t, "run", "random-faults", "--lock", "redlock", "--nodes", "7", "--time-limit", "1m", "--nemesis", "slow").
		want(t, judge.ExitExpected, ", 7 nodes)")
}

func TestBoundsOverrideTheRiskFileAndFlagsOverrideBoth(t *testing.T) {
	t.Chdir(t.TempDir())
	put(t, "pauses.csv", "# observed 24h\npause_ms\n1\n")
	put(t, "risk.yaml", "{lock: redlock, nodes: 7, ttl: 30s, every: 1m, hold: 1s, pauses: pauses.csv}\n")
	put(t, "team.yaml", "{nodes: 3, ttl: 8s, work: 2s}\n")
	for args, want := range map[string]string{
		"":                   "7 30s 1s",
		"--within team.yaml": "3 8s 2s",
		"--within team.yaml --nodes 5 --ttl 9s --hold 3s": "5 9s 3s",
	} {
		var f riskFlags
		cmd := f.command(streams{deps: wholeDependencies(t)})
		cmd.SetErr(io.Discard)
		if err := cmd.ParseFlags(strings.Fields(args)); err != nil {
			t.Fatal(err)
		}
		q, err := f.question(cmd, wholeDependencies(t), []string{"risk.yaml"})
		if got := fmt.Sprint(q.Nodes, q.TTL, q.Use.Hold); err != nil || got != want {
			t.Errorf("%q: got %s, %v; want %s", args, got, err, want)
		}
	}
}
