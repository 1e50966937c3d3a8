//go:build integration

package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/reports"
)

// Piped output has no colors and no progress, with and without NO_COLOR.
func TestNoEscapesInPipes(t *testing.T) {
	for _, env := range [][]string{{"NO_COLOR=1"}, {"TERM=xterm-256color"}} {
		for _, args := range [][]string{
			{"run", "kleppmann-gc-pause", "--lock", "basic"}, {"run", "calm", "--lock", "basic", "--seeds", "3"},
			{"matrix", "--scenario", "slow-work", "--lock", "basic,watchdog"}, {"list"}, {"run", "--help"}, {"run", "calm", "--quiet", "--lock", "basic"},
		} {
			r := program(t, env, args...)
			r.want(t, reports.ExitExpected)
			if strings.ContainsAny(r.out+r.errs, "\x1b\r") || r.errs != "" {
				t.Errorf("%v: escape codes or a noisy stderr: %q", args, r.errs)
			}
		}
	}
}

// TestExitCodes provokes each exit code for real, in every format.
func TestExitCodes(t *testing.T) {
	unknown := write(t, "never-fires.yaml", neverFires)
	for _, format := range formatNames() {
		for _, c := range []struct {
			code int
			args []string
		}{
			{reports.ExitExpected, []string{"run", "kleppmann-gc-pause", "--lock", "basic"}},
			{reports.ExitExpected, []string{"matrix", "--scenario", "calm", "--lock", "basic"}},
			{reports.ExitViolation, []string{"run", "slow-work", "--lock", "release-without-owner-check", "--seeds", "2"}},
			{reports.ExitViolation, []string{"matrix", "--scenario", "slow-work", "--lock", "release-without-owner-check"}},
			{reports.ExitUnknown, []string{"run", unknown}},
			{reports.ExitUnknown, []string{"matrix", "--scenario", unknown}},
			{reports.ExitError, []string{"run", "calm", "--lock", "basic", "--out", "/proc/nowhere"}},
			{exitUsage, []string{"run", "calm", "--lock", "none"}},
		} {
			args := slices.Clone(c.args)
			if !slices.Contains(args, "--out") {
				args = append(args, "--out", t.TempDir())
			}
			r := invoke(t, append(args, "--format", format)...)
			if r.code != c.code {
				t.Errorf("%v --format %s: exit code %d, want %d\n%.3000s%s", c.args, format, r.code, c.code, r.out, r.errs)
			}
		}
	}
}
