package explore

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// panicsHere has a test binary explore a lock that takes it along.
const panicsHere = "HOLDFAST_TEST_PANICS_HERE"

// TestAPanicNamesItsPlan: without child processes a panic in a goroutine of the lock's
// own ends the test, and its last words say what was broken.
func TestAPanicNamesItsPlan(t *testing.T) {
	const cause = "error replies at SET in acquire"
	if os.Getenv(panicsHere) != "" {
		_, err := Exploration{Kit: kit, Lock: "unruly-panics-in-background", Seed: 1, keep: causes(cause)}.Run(t.Context())
		t.Fatalf("it survived: %v", err)
	}
	cmd := exec.Command(os.Args[0], "-test.run", "^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), panicsHere+"=1")
	out, err := cmd.CombinedOutput()
	if err == nil || !strings.Contains(string(out), "panic: ") {
		t.Fatalf("no panic: %v\n%s", err, out)
	}
	// Go 1.27 prints the name of a label without quotes.
	if !strings.Contains(strings.ReplaceAll(string(out), `"holdfast":`, "holdfast:"), `holdfast: "error replies (OOM) at SET 1 from c1 to n1"`) {
		t.Errorf("the plan is not named:\n%s", out)
	}
}
