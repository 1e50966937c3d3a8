//go:build realtime && linux

package cli

import (
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// Adapters and their children exit with holdfast, however it ends.
func TestAdaptersEndWithHoldfast(t *testing.T) {
	needServers(t)
	for _, line := range []string{"check-adapter busy", "run calm --lock busy", "run calm --lock busy --on process"} {
		for _, sig := range []syscall.Signal{syscall.SIGINT, syscall.SIGKILL} {
			t.Run(line+" "+sig.String(), func(t *testing.T) {
				dir := t.TempDir()
				put(t, filepath.Join(dir, "busy.sh"), strings.Replace(fake, "acquire) ", "acquire) sleep 987 & while :; do :; done; ", 1))
				put(t, filepath.Join(dir, "busy.yaml"), "command: nice -n 19 sh busy.sh\n")
				v := start(t, dir, strings.Fields(line)...)
				v.timeout = time.Minute
				v.await("the adapter's child", func() bool { return len(v.running("sleep\x00987")) > 0 })
				pids := v.pids()
				v.signal(sig)
				v.exit()
				if sig == syscall.SIGINT && !strings.Contains(v.output("stderr"), "interrupted") {
					t.Errorf("it says %q", v.output("stderr"))
				}
				v.checkNoLeftovers(pids, false)
			})
		}
	}
}
