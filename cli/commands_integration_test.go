//go:build integration

package cli

import (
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
