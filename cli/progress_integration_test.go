//go:build integration

package cli

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
)

// Every command with many runs draws the bar, and erases it when interrupted.
func TestProgressOnATerminal(t *testing.T) {
	for name, args := range map[string]string{
		"run":     "run slow-work --lock release-without-owner-check --seeds 1500",
		"matrix":  "matrix --scenario slow-work --lock release-without-owner-check --seeds 1500",
		"gate":    "gate --lock release-without-owner-check --seeds 400",
		"explore": "explore basic --faults 2 --budget 1m",
	} {
		const columns = 100
		file, written, said := terminal(t, columns)
		cmd := exec.Command(os.Args[0], append(strings.Fields(args), "--out=")...)
		cmd.Dir, cmd.Env, cmd.Stderr = t.TempDir(), append(os.Environ(), "TERM=xterm-256color", "NO_COLOR="), file
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		_ = file.Close() // the program has its own
		for limit := time.Now().Add(2 * time.Minute); time.Now().Before(limit); time.Sleep(20 * time.Millisecond) {
			if out := written.String(); strings.Contains(out, "\r[#") && strings.Contains(out, "\x1b[31m") {
				break
			}
		}
		_ = cmd.Process.Signal(os.Interrupt) // if it has ended, the bar shows below
		_ = cmd.Wait()                       // the exit code does not matter
		out := said()
		for _, want := range []string{"\r[#", " runs, ", " a second", " left", "\x1b[31m"} {
			if !strings.Contains(out, want) {
				t.Errorf("%s: %q is missing in %.600q", name, want, out)
			}
		}
		if last := out[max(0, strings.LastIndex(out, "\r[")):]; !strings.Contains(last, "\r\x1b[K") {
			t.Errorf("%s: the bar is left behind: %q", name, last)
		}
		fits(t, name, out, columns)
	}
}
