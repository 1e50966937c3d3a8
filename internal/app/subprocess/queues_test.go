//go:build integration && linux

package subprocess

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// useQueues changes from the directory of the test programs to that of the queues.
func useQueues(t testing.TB, libraries string) {
	t.Helper()
	t.Chdir("../queues")
	lib, _ := filepath.Abs(libraries)
	_, err := os.Stat(lib)
	needs.Met(t, err)
	t.Setenv("PYTHONPATH", lib)
}

// Two workers, started with their library's own command, run two jobs on the built-in model.
func TestJobQueuesNeedNoServer(t *testing.T) {
	for _, queue := range []struct{ name, libraries, setup, worker, sends string }{
		{"BullMQ", "node_modules", "node with_bullmq.js enqueue", "node with_bullmq.js", "XREAD"},
		{"RQ", "lib", "python3 with_rq.py", "python3 -m rq.cli worker --with-scheduler", "XADD"},
		{"Celery", "lib", "python3 with_celery.py", "python3 -m celery -A with_celery worker --concurrency 1", "BRPOP"},
		{"arq", "arq/lib", "python3 with_arq.py", "python3 -m arq with_arq.Settings", "PSETEX"},
		{"Sidekiq", "", "ruby with_sidekiq.rb", "sidekiq -r ./with_sidekiq.rb -c 1", "BRPOP"},
		{"redis-cli", "", "sh with_cli.sh enqueue", "sh with_cli.sh", "XREADGROUP"},
	} {
		t.Run(queue.name, func(t *testing.T) {
			a := build(t, Options{Command: strings.Fields(queue.worker), Setup: queue.setup, Once: `drew \d+`})
			useQueues(t, queue.libraries)
			recorded := run(t, a, "0s,0s/20s", runner.Setting{Seed: 1, Fresh: true})
			var drawn []string
			for _, e := range recorded.Events {
				if number, ok := strings.CutPrefix(e.Shown, "drew "); ok {
					drawn = append(drawn, number)
				}
			}
			slices.Sort(drawn)
			sent := slices.ContainsFunc(recorded.Accesses, func(a trace.Access) bool {
				if !a.ByWorker() || a.Verb != wire.RedisVerb(queue.sends) {
					return false
				}
				// RQ's XADD is in the middle of a long pipeline, which a trace does not show.
				isResultOfRQ := strings.HasPrefix(a.Key.Name, "rq:results:")
				return isResultOfRQ || strings.Contains(recorded.Events[a.Event].Shown, queue.sends+" ")
			})
			if !sent || !slices.Equal(drawn, []string{"1", "2"}) {
				t.Errorf("drew %q, sent %s: %v\n%s", drawn, queue.sends, sent, events(recorded))
			}
		})
	}
}

// Two schedulers without a lock both send the task, when it is due.
func TestCeleryBeat(t *testing.T) {
	const beat = "python3 -m celery -A with_beat beat --loglevel info --schedule $HOLDFAST_DIR/beat$HOLDFAST_WORKER"
	a := build(t, Options{Command: []string{"sh", "-c", beat}, Once: `Sending due task report`})
	useQueues(t, "lib")
	const planned, due = "0s,0s/25s", 20 * time.Second
	fresh := run(t, a, planned, runner.Setting{Seed: 1, Fresh: true, Compared: true, Fingerprinted: true})
	var sent []time.Duration
	for _, e := range fresh.Events {
		if strings.Contains(e.Shown, "Sending due task") {
			sent = append(sent, e.At.Truncate(100*time.Millisecond))
		}
	}
	if !fresh.IsBroken() || !slices.Equal(sent, []time.Duration{due, due}) {
		t.Errorf("the task was sent at %v:\n%s", sent, events(fresh))
	}
	copied := run(t, a, planned, runner.Setting{Seed: 1, Compared: true, Fingerprinted: true})
	if !copied.Copied || !slices.Equal(copied.Outline, fresh.Outline) {
		t.Errorf("copied: %v\n%s\nfresh:\n%s", copied.Copied, events(copied), events(fresh))
	}
}

func TestMissingCommandNamesServer(t *testing.T) {
	needs.Programs(t, "redis-cli")
	const missing = "redis-cli -e PFADD visitors a"
	for name, o := range map[string]Options{
		"setup":  {Setup: missing, Command: []string{"true"}, Check: "true"},
		"worker": {Command: strings.Fields(missing), Check: "true"},
		"check":  {Command: []string{"true"}, Check: missing},
	} {
		t.Run(name, func(t *testing.T) {
			result, _ := judgePlan(t, build(t, o), "0s/20s", false)
			if !strings.Contains(result.Reason, "does not implement PFADD") || !strings.Contains(result.Reason, "--server") {
				t.Errorf("%+v", result)
			}
		})
	}
}

// BenchmarkCelery runs two Celery workers for a minute. With -cpuprofile it shows holdfast's own work for their
// requests. As in a search, each run has other times in its messages.
func BenchmarkCelery(b *testing.B) {
	worker := strings.Fields("python3 -m celery -A with_celery worker --concurrency 1 --loglevel info")
	a := build(b, Options{Command: worker, Setup: "python3 with_celery.py", Once: `drew \d+`})
	useQueues(b, "lib")
	pause := time.Second
	for b.Loop() {
		pause += 37 * time.Millisecond
		run(b, a, "0s,0s/1m/w1/pause-before/3s/"+pause.String(), runner.Setting{Seed: 1})
	}
}
