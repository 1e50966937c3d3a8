package explore

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// panicsHere makes the test binary explore a lock that crashes it.
const panicsHere = "HOLDFAST_TEST_PANICS_HERE"

// Without child processes, a panic in a lock's goroutine ends the test, and the output names the plan.
func TestAPanicNamesItsPlan(t *testing.T) {
	const cause = "error replies at SET in acquire"
	if os.Getenv(panicsHere) != "" {
		_, err := Exploration{Executor: executor, Lock: "unruly-panics-in-background", Seed: 1, keep: causes(cause)}.Run(t.Context())
		t.Fatalf("it survived: %v", err)
	}
	cmd := exec.Command(os.Args[0], "-test.run", "^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), panicsHere+"=1")
	out, err := cmd.CombinedOutput()
	if err == nil || !strings.Contains(string(out), "panic: ") {
		t.Fatalf("no panic: %v\n%s", err, out)
	}
	if !strings.Contains(string(out), `holdfast: "error replies (OOM) at SET 1 from c1 to n1"`) {
		t.Errorf("the plan is not named:\n%s", out)
	}
}
