//go:build realtime

package cli

import (
	"path/filepath"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
)

// Errors about this machine or its servers suggest a fix.
func TestErrorsHaveHints(t *testing.T) {
	invoke(t, "inspect", "orders", "--redis", unusedAddr(t)).want(t, judge.ExitError, "Try: start the server, or correct the address")
	invoke(t, "serve", t.TempDir(), "--listen", "bogus").want(t, judge.ExitError, "--listen bogus: ", "Try: --listen 127.0.0.1:0")
	needServers(t)
	t.Setenv("TMPDIR", filepath.Join(t.TempDir(), "none"))
	r := invoke(t, "run", "calm", "--lock", "basic", "--on", "process", "--out=", "--quiet")
	r.want(t, judge.ExitError, "Try: set TMPDIR to a writable directory")
	if r.out != "" {
		t.Errorf("something was run: %s", r.out)
	}
}
