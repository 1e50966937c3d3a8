//go:build integration && linux

package subprocess

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/search"
)

// counter counts how often programs pass a point.
type counter string

// newCounter returns a file whose name shows that it is no data.
func newCounter(t *testing.T) counter { return counter(filepath.Join(t.TempDir(), "count.pyc")) }

// python returns a statement that counts the worker.
func (c counter) python() string {
	return fmt.Sprintf("with open(%q, 'a') as log: log.write(os.environ['HOLDFAST_WORKER'])\n", c)
}

// pythonUnlessRestarted is like python, but leaves out the restarts after a fault, each of which is a fresh start. They
// come between the tenth second and the end of the minute.
func (c counter) pythonUnlessRestarted() string {
	return "import os, time\nif not 9 < time.time() % 3600 < 60:\n " + c.python()
}

// most returns the highest count of any worker.
func (c counter) most(t *testing.T) (most int) {
	t.Helper()
	workers, err := os.ReadFile(string(c))
	if err != nil {
		t.Fatal(err)
	}
	counts := map[byte]int{}
	for _, worker := range workers {
		counts[worker]++
		most = max(most, counts[worker])
	}
	return most
}

// loadsCode uses CPU time as imports do.
const loadsCode = "while time.process_time() < 0.15: pass\n"

// wantSameAsFresh runs each plan with copies, and then compares it with a fresh run. It returns the count in between.
func wantSameAsFresh(t *testing.T, a *runner.App, c counter, plans ...string) (count int) {
	t.Helper()
	return wantSameAsFreshIn(t, runner.Setting{Seed: 1}, a, c, plans...)
}

// wantSameAsFreshIn is wantSameAsFresh with a setting.
func wantSameAsFreshIn(t *testing.T, s runner.Setting, a *runner.App, c counter, plans ...string) (count int) {
	t.Helper()
	var digests []string
	for _, planned := range plans {
		digests = append(digests, run(t, a, planned, s).Digest)
	}
	count = c.most(t)
	s.Fresh = true
	fresh := map[string]string{}
	for i, planned := range plans {
		if fresh[planned] == "" {
			fresh[planned] = run(t, a, planned, s).Digest
		}
		if digests[i] != fresh[planned] {
			t.Errorf("run %d, of %s, differs from a fresh run", i+1, planned)
		}
	}
	return count
}

func TestAWorkerBehindALauncherStartsOnce(t *testing.T) {
	for name, launcher := range map[string]string{
		"a list": "true && %s; echo status $?", "a pipe": "echo $(%s)", "two shells": "(%s; exit 3); echo status $?",
	} {
		t.Run(name, func(t *testing.T) {
			starts := newCounter(t)
			command := fmt.Sprintf(launcher, shellScript(starts.python()+sendsOnce))
			a := build(t, Options{Command: []string{"sh", "-c", command}})
			if n := wantSameAsFresh(t, a, starts, "0s,0s/1m", "0s,6s/1m/w1/crash/2/0s", "0s,1s/1m"); n != 1 {
				t.Errorf("%d starts", n)
			}
		})
	}
}

// The worker is like Celery's: it shares memory with a child, connects in a thread that ends, and then loads code.
func TestAWorkerThatConnectsFirstLoadsItsCodeOnce(t *testing.T) {
	loads := newCounter(t)
	a := build(t, Options{Command: script(`
import multiprocessing, threading
status = multiprocessing.RawValue('i', 1)
turn = multiprocessing.get_context('fork').Semaphore(0)
if not os.fork():
 turn.acquire()
 print('the child has its turn')
 status.value += 2
 os._exit(3)
thread = threading.Thread(target=call, args=['GET', 'settings'])
thread.start()
thread.join()
call('GET', 'more')
` + loads.python() + loadsCode + sendsOnce + "turn.release()\nprint(os.wait()[1], status.value)")})
	const calm, late, early = "0s,0s/1m", "0s,0s/1m/w1/pause-after/4/1s", "0s,0s/1m/w1/pause-after/1/1s"
	if n := wantSameAsFresh(t, a, loads, calm, calm, late, early, late, calm); n > 2 {
		t.Errorf("%d loads, want one, and one after the pause that precedes it", n)
	}
}

// Python's semaphore keeps its name until the program exits, so that a child can open it.
func TestEachRunHasItsOwnNamedSemaphore(t *testing.T) {
	loads := newCounter(t)
	names := filepath.Join(t.TempDir(), "cache", "names") // so that it is no data
	a := build(t, Options{Command: script(fmt.Sprintf(`
import multiprocessing
turn = multiprocessing.get_context('forkserver').Semaphore(0)
os.makedirs(os.path.dirname(%[1]q), exist_ok=True)
with open(%[1]q, 'a') as names: print('/dev/shm/sem.' + turn._semlock.name[1:], file=names)
call('GET', 'settings')
call('GET', 'more')
`, names) + loads.python() + loadsCode + sendsOnce + "time.sleep(30)")})
	const calm, stopped = "0s,0s/1m", "0s,0s/10s"
	wantSameAsFresh(t, a, loads, calm, calm, calm, stopped)
	listed, err := os.ReadFile(names)
	if err != nil || len(listed) == 0 {
		t.Fatalf("no semaphore was listed: %v", err)
	}
	for name := range strings.FieldsSeq(string(listed)) {
		if os.Remove(name) == nil {
			t.Errorf("%s was left behind", name)
		}
	}
}

// The worker loads code before its first request, and again after it. An order delays that request.
func TestAnOrderUsesTheCheckpointsBeforeTheFirstReply(t *testing.T) {
	loads := newCounter(t)
	source := "import mmap\nshared = mmap.mmap(-1, 8)\n" + loads.python() + loadsCode +
		"call('GET', 'settings')\ncall('GET', 'more')\nwhile time.process_time() < 0.3: pass\n" + sendsOnce
	a := build(t, Options{Command: script(source)})
	const calm, ordered = "0s,0s/1m", "0s,0s/1m/order/2.1.2"
	if n := wantSameAsFresh(t, a, loads, calm, ordered, ordered, calm); n != 1 {
		t.Errorf("%d loads", n)
	}
}

// With a replica, Redis answers INFO differently.
func TestAFailoverKeepsTheCheckpointsOfAService(t *testing.T) {
	starts := newCounter(t)
	source := starts.python() + "call('INFO')\n" + handler(take+draw+give+answer)
	a := build(t, Options{Command: script(source), Requests: []string{post}})
	const calm, failover = "0s/1m", "0s/1m/w1/failover/1/0s"
	if n := wantSameAsFresh(t, a, starts, calm, calm, failover, failover, calm); n != 1 {
		t.Errorf("%d starts", n)
	}
	if slow := run(t, a, failover, runner.Setting{Seed: 1}).Slow; slow != "" {
		t.Error(slow)
	}
}

func TestOnlyACheckThatHasReadTheClockIsStale(t *testing.T) {
	for check, want := range map[string]bool{
		`test ! -e "$HOLDFAST_DIR/a" && cat "$HOLDFAST_DIR/output"`: false,
		`now=$(date) && cat "$HOLDFAST_DIR/output"`:                 true,
	} {
		a := build(t, Options{Command: script(sendsOnce), Check: check})
		run(t, a, "0s,1s/1m", runner.Setting{Seed: 1})
		if got := run(t, a, "0s,1s/1m", runner.Setting{Seed: 1}).StaleCheck; got != want {
			t.Errorf("%s: stale is %v", check, got)
		}
	}
}

func TestACheckpointFollowsAFileThatTheStartupLeavesUnchanged(t *testing.T) {
	const calm, cold = "0s,0s/1m", "0s,0s/1m/cold"
	for name, c := range map[string]struct {
		mode, setup string
		loads       int
	}{
		"the same content":     {mode: "w", loads: 2}, // the cold start needs the file
		"it grows":             {mode: "a", loads: 4},
		"the setup changes it": {mode: "w", setup: `echo other >"$SETTINGS"`, loads: 4},
	} {
		t.Run(name, func(t *testing.T) {
			settings, loads := filepath.Join(t.TempDir(), "settings"), newCounter(t)
			t.Setenv("SETTINGS", settings)
			if err := os.WriteFile(settings, []byte("x"), 0o600); err != nil {
				t.Fatal(err)
			}
			source := fmt.Sprintf("with open(%q, %q) as file: file.write('x')\n", settings, c.mode) + loads.python()
			server := script(source + handler("respond('')"))
			a := build(t, Options{Command: server, Requests: []string{post}, Setup: c.setup})
			for _, planned := range []string{calm, calm, cold, calm} {
				run(t, a, planned, runner.Setting{Seed: 1})
			}
			if n := loads.most(t); n != c.loads {
				t.Errorf("%d loads, want %d", n, c.loads)
			}
		})
	}
}

// A queue's library gives a job the time of day before it connects.
func TestASetupThatStoresTheTimeIsCopied(t *testing.T) {
	starts := newCounter(t)
	setup := starts.python() + "now = time.time()\ncall('SET', 'queued', now)"
	a := build(t, Options{Command: script(sendsOnce), Setup: shellScript(setup), Once: "sent"})
	wantPassWithFewStarts(t, a, search.Search{}, starts, 8) // the fresh runs, and an original for each date
}

func TestAWorkerThatProbesAUnixSocketIsCopied(t *testing.T) {
	const probe = "import socket\nsocket.socket(socket.AF_UNIX).connect_ex('/nowhere/agent.sock')\n"
	starts := newCounter(t)
	a := build(t, Options{Command: script(starts.python() + probe + sendsOnce)})
	if n := wantSameAsFresh(t, a, starts, "0s,1s/1m", "0s,1s/1m"); n != 1 {
		t.Errorf("%d starts", n)
	}
	if refusals := run(t, a, "0s,1s/1m", runner.Setting{Seed: 1}).Refusals; len(refusals) != 2 {
		t.Errorf("the copies have the refusals %+v", refusals)
	}
}

func TestAWorkerThatCannotBeCopiedSaysWhy(t *testing.T) {
	const timer = "import signal\nsignal.setitimer(signal.ITIMER_PROF, 1000)\n"
	a := build(t, Options{Command: script(timer + sendsOnce)})
	if slow := run(t, a, "0s,1s/1m", runner.Setting{Seed: 1}).Slow; !strings.Contains(slow, "a timer that counts CPU") {
		t.Errorf("the reason is %q", slow)
	}
}

func TestTheTemporaryVersionsOfAFileAreNoDataFiles(t *testing.T) {
	source := fmt.Sprintf(`
path = %q
open(path + '.' + os.urandom(8).hex(), 'w').close()
open(path, 'w').close()
os.rename(path, path + '-%%d' %% time.time_ns())
open(path + '-20260101', 'w').close()`, filepath.Join(t.TempDir(), "settings"))
	files := run(t, build(t, Options{Command: script(source)}), "0s,1s/1m", runner.Setting{Seed: 1}).Files
	if want := []string{"settings", "settings-20260101"}; !slices.Equal(files, want) {
		t.Errorf("the data files are %q, want %q", files, want)
	}
}

func TestTheProbesOfAServiceSkipAnUnchangedFile(t *testing.T) {
	settings, loads := filepath.Join(t.TempDir(), "settings"), newCounter(t)
	if err := os.WriteFile(settings, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	source := fmt.Sprintf("open(%q, 'w').close()\n", settings) + loads.python() + handler("respond('')")
	a := build(t, Options{Command: script(source), Requests: []string{post}})
	const probed = "0s/1m/probe/24h0m0s"
	if n := wantSameAsFresh(t, a, loads, probed, probed, probed); n != 1 {
		t.Errorf("%d loads", n)
	}
}
