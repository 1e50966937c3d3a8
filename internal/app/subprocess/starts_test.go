//go:build integration && linux

package subprocess

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
)

// countStarts returns how often a search starts its worker.
func countStarts(t *testing.T, c searchCase) int {
	t.Helper()
	log := filepath.Join(t.TempDir(), "starts.pyc") // a file with this name is no data
	c.worker = fmt.Sprintf("with open(%q, 'a') as log: log.write('.')\n", log) + c.worker
	c.run(t)
	starts, err := os.ReadFile(log)
	if err != nil {
		t.Fatal(err)
	}
	return len(starts)
}

// scheduler has a job in every third second of the day.
const scheduler = `
while True:
 slot = int(time.time() // 3)
 if acquire():
  if call('SADD', 'slots', slot) == '1': print('sent', slot)
  release()
 time.sleep(3)`

func TestASearchStartsFewPrograms(t *testing.T) {
	const hasDeadline = "deadline = time.time() + 1\ncall('GET', 'n')\nif time.time() > deadline: raise SystemExit\n"
	for name, c := range map[string]struct {
		searchCase
		most int
	}{
		"a job":                       {searchCase{worker: sendsOnce, once: "sent"}, 11},
		"it reads the clock at first": {searchCase{worker: hasDeadline + sendsOnce, once: "sent"}, 15},
		"a scheduler":                 {searchCase{worker: scheduler, once: `sent \d+`, stop: 8 * time.Second}, 9},
		"a replay of a service": {
			searchCase{worker: handler(take + draw + give + answer), requests: []string{post}, once: `ticket \d+`, plan: "0s,0s/1m"}, 6,
		},
	} {
		t.Run(name, func(t *testing.T) {
			if starts := countStarts(t, c.searchCase); starts > c.most {
				t.Errorf("%d starts, want at most %d", starts, c.most)
			}
		})
	}
}

func TestCopiesCanBeTurnedOff(t *testing.T) {
	const faults = 30
	if starts := countStarts(t, searchCase{worker: sendsOnce, once: "sent", noCopies: true}); starts < 2*faults {
		t.Errorf("%d starts, want two in every run", starts)
	}
}

// The check passes with an old clock as with the right one, unless a worker has crashed.
func TestTheCheckOfASchedulerKeepsNoOldClock(t *testing.T) {
	check := shellScript(`
now = time.time()
call('GET', time.strftime('%Y', time.gmtime(now)))
assert float(call('GET', 'began') or now) > now - 5`)
	worker := "while True:\n if acquire():\n  call('SET', 'began', time.time())\n  call('DEL', 'began')\n  release()\n time.sleep(60)"
	searchCase{worker: worker, check: check, stop: 20 * time.Second, code: judge.ExitViolation}.run(t)
}
