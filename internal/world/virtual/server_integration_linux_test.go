//go:build integration

package virtual

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// seenFile is the argument that makes TestCuriousServerHelper a server, and the file that it writes.
const seenFile = "seen"

// TestCuriousServerHelper is a Go server that writes down what it learns about the machine.
func TestCuriousServerHelper(t *testing.T) {
	if flag.Arg(0) != seenFile {
		return
	}
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	seen := dir
	for _, path := range []string{"/proc/meminfo", "/sys/devices/system/cpu/online"} {
		if _, err := os.ReadFile(path); err == nil {
			seen += " " + path
		}
	}
	if err := os.WriteFile(seenFile, fmt.Appendln(nil, seen), 0o600); err != nil {
		t.Fatal(err)
	}
	time.Sleep(time.Hour)
}

// The length of what a Go server reads changes its allocations, and with them its history. Two runs of etcd on one
// machine seldom show that.
func TestAGoServerSeesNeitherTheMachineNorItsRealDirectory(t *testing.T) {
	needs.Programs(t, "cc")
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	s, err := StartServer([]string{self, "-test.run=^TestCuriousServerHelper$", seenFile}, dir)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for now := int64(time.Second); now < int64(time.Minute); { // Go refuses a clock at zero
		if now, _, err = s.Turn(now, 0, 1, nil); err != nil {
			t.Fatal(err)
		}
	}
	const want = "/proc/thread-self/cwd\n"
	if seen, err := os.ReadFile(filepath.Join(dir, seenFile)); err != nil || string(seen) != want {
		t.Errorf("the server has seen %q (%v), want %q", seen, err, want)
	}
}
