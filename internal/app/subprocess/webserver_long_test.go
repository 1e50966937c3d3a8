//go:build linux && long

package subprocess

import (
	"os/exec"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

func TestMoreWebServers(t *testing.T) {
	needs.Programs(t, "mvn")
	if out, err := exec.Command("mvn", "-q", "-B", "-f", "../testdata/services", "package").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, command := range []string{
		"java -jar target/tickets.jar --server.shutdown=graceful",
		"python3 -m uvicorn tickets:asgi --port $PORT --lifespan off --workers 2",
		"python3 -m gunicorn --workers 2 --threads 2 --preload tickets:wsgi",
		"puma",
		"npm start",
	} {
		t.Run(command, func(t *testing.T) { testWebServer(t, command, 20) })
	}
}
