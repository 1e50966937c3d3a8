package startup

import (
	"os"
	"os/exec"
	"runtime/debug"
	"strings"
	"testing"
)

// The programs under test inherit the environment, so End must leave it as the user has set it.
func TestEndRestoresTheSettings(t *testing.T) {
	const wantVariable = "STARTUP_TEST_WANT"
	if want, isChild := os.LookupEnv(wantVariable); isChild {
		End()
		if got, isSet := os.LookupEnv(procVariable); got != want || isSet != (want != "") {
			t.Errorf("%s is %q (set: %v), want %q", procVariable, got, isSet, want)
		}
		if percent := debug.SetGCPercent(100); percent != 123 {
			t.Errorf("the collector has the percentage %d, want that of GOGC", percent)
		}
		return
	}
	for _, env := range [][]string{
		{wantVariable + "="},
		{wantVariable + "=/host/proc", procVariable + "=/host/proc"},
	} {
		cmd := exec.Command(os.Args[0], "-test.v", "-test.run", t.Name())
		cmd.Env = append(env, "GOGC=123")
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS") {
			t.Errorf("with %q: %v\n%s", env, err, out)
		}
	}
}
