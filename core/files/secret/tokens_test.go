package secret

import (
	"strings"
	"testing"
)

func TestRedactKnowsTokensByTheirForm(t *testing.T) {
	body := strings.Repeat("FAKE0", 8)
	for _, prefix := range []string{
		"sk_live_", "rk_test_", "whsec_", "ghp_", "github_pat_", "glpat-", "xoxb-12-", "AKIA", "AIza", "sk-", "sk-proj-", "eyJhbGciOiJ9.e30.",
	} {
		for _, before := range []string{"", "quota:", "quota_", "a%3A", `\r\n`} {
			if got, want := Redact(before+prefix+body+":7"), before+Word+":7"; got != want {
				t.Errorf("%s: got %q, want %q", prefix, got, want)
			}
		}
	}
	for _, text := range []string{"task-" + body, "disk_test_" + body, "ASIA", "sk-learn", "xoxo-1", "eyJhbGciOiJ9"} {
		if got := Redact(text); got != text {
			t.Errorf("%q became %q", text, got)
		}
	}
}
