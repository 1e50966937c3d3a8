//go:build integration && linux

package subprocess

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

func TestEachWorkerHasItsOwnHostName(t *testing.T) {
	needs.Programs(t, "javac")
	dir := t.TempDir()
	for name, source := range map[string]string{
		"main.go": `package main; import "os"; func main() { name, _ := os.Hostname(); println(name) }`,
		"Host.java": `class Host { public static void main(String[] args) throws Exception {
			System.out.println(java.net.InetAddress.getLocalHost().getHostName()); } }`,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(source), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	inGo := compile(t, dir, "javac -J-XX:TieredStopAtLevel=1 Host.java && "+buildStatic+"main.go")
	for name, command := range map[string][]string{
		"the environment":       {"sh", "-c", "echo $HOSTNAME"},
		"uname":                 {"uname", "-n"},
		"gethostname in a copy": script("import _socket\ncall('PING')\nprint(_socket.gethostname())"),
		"Go":                    {inGo},
		"the JVM":               {"java", "-cp", dir, "Host"},
	} {
		t.Run(name, func(t *testing.T) {
			planned := plan.Plan{Starts: []time.Duration{0, time.Second}, Stop: time.Minute}
			recorded := execute(build(t, Options{Command: command}), planned, runner.Setting{Context: t.Context()})
			var got []string
			for _, e := range recorded.Events {
				if e.Kind == trace.Output {
					got = append(got, fmt.Sprint(e.Worker, " ", e.Shown))
				}
			}
			if want := []string{"1 worker-1", "2 worker-2"}; !slices.Equal(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}
