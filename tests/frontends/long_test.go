//go:build long

package frontends

import "testing"

// TestSearchAnswersAgreeInEveryProgram adds locks without bugs, the built-in locks and several CPUs.
func TestSearchAnswersAgreeInEveryProgram(t *testing.T) {
	for lock, want := range map[string]answer{
		"reference":                   {result: passed},
		"redislock":                   {result: passed},
		"release-without-owner-check": {failed, []string{foreignDelete}},
	} {
		t.Run(lock, func(t *testing.T) { verifySearches(t, lock, want, "GOMAXPROCS=4", programsOf(lock)...) })
	}
}
