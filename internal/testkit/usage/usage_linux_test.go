//go:build integration

package usage

import (
	"bufio"
	"os/exec"
	"strings"
	"testing"
	"time"
)

// compute uses some CPU time, and prints how much.
const compute = `sh -c 'i=0; while [ $i -lt 200000 ]; do i=$((i+1)); done; times'`

// userTime parses the output of compute. It allows for the rounding to ticks.
func userTime(t *testing.T, output string) time.Duration {
	t.Helper()
	first, _, _ := strings.Cut(output, " ")
	used, err := time.ParseDuration(first)
	if err != nil || used == 0 {
		t.Fatalf("the command printed %q", output)
	}
	return used * 3 / 4
}

func TestRunCountsOrphans(t *testing.T) {
	var out strings.Builder
	cmd := exec.Command("sh", "-c", compute+" &")
	cmd.Stdout = &out
	cost, err := Run(cmd)
	if want := userTime(t, out.String()); err != nil || cost.CPU < want {
		t.Errorf("%+v, %v, want at least %v", cost, err, want)
	}
}

func TestRunningDescendantsAreCounted(t *testing.T) {
	before := CPU()
	cmd := exec.CommandContext(t.Context(), "sh", "-c", `echo "$(`+compute+`)"; read -r never`)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := cmd.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	line, _ := bufio.NewReader(out).ReadString('\n')
	if used, want := CPU()-before, userTime(t, line); used < want || Memory() == 0 {
		t.Errorf("%v and %d bytes, want at least %v", used, Memory(), want)
	}
}
