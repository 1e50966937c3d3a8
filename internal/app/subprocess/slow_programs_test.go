//go:build integration && linux

package subprocess

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

func TestAFileWatcherIsNamed(t *testing.T) {
	const watcher = "import ctypes\nctypes.CDLL(None).inotify_init()\n"
	a := build(t, Options{Command: script(watcher + sendsOnce)})
	slow := run(t, a, "0s,1s/1m", runner.Setting{Seed: 1}).Slow
	if !strings.Contains(slow, "without the file watcher") {
		t.Errorf("the reason is %q", slow)
	}
}

// The worker waits as Celery beat does. If it has lost a request, it computes at that time instead.
func TestACopySkipsTheFreeLooksOnlyOfAWait(t *testing.T) {
	a := build(t, Options{Command: script(`
due = time.time() + 30
try: waits = call('SET', 'key', 1)
except Exception: waits = False
time.sleep(due - 0.01 - time.time())
looks = 0
while time.time() < due and (waits or looks < 5000): looks += 1
print('looks', looks)
for _ in range(4): print('tick', time.sleep(1), time.time())`)})
	// course returns the times of a run's events, and the number of looks.
	course := func(recorded *trace.Trace) (times []time.Duration, looks int) {
		for _, e := range recorded.Events {
			times = append(times, e.At)
			if count, ok := strings.CutPrefix(e.Shown, "looks "); ok {
				looks, _ = strconv.Atoi(count)
			}
		}
		return times, looks
	}
	calibrated := runner.Setting{Seed: 1}
	calibrated.BusyWaits = run(t, a, "0s/1m", runner.Setting{Seed: 1, Fresh: true}).BusyWaits
	for planned, isShortened := range map[string]bool{"0s/1m": true, "0s/1m/w1/lose-request/1/0s": false} {
		wantTimes, all := course(run(t, a, planned, runner.Setting{Seed: 1, Fresh: true}))
		times, looks := course(run(t, a, planned, calibrated))
		if !slices.Equal(times, wantTimes) || all == 0 || (looks < all/3) != isShortened {
			t.Errorf("%s: a copy has %d looks and events at %v, a fresh start %d and %v",
				planned, looks, times, all, wantTimes)
		}
	}
}
