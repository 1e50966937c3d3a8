//go:build integration

package virtual

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// An event loop polls if its next timer is too near to sleep for. Polling must advance virtual time
// quickly, because each poll is expensive with many threads.
func TestPollingLetsTimeGoOn(t *testing.T) {
	h := runProgram(t, Program{Args: []string{"python3", "-c", `import select, time
loop, polls, due = select.epoll(), 0, time.monotonic_ns() + 5000
while time.monotonic_ns() < due:
    loop.poll(0)
    polls += 1
print(polls, flush=True)`}})
	if len(h.lines) != 1 {
		t.Fatalf("%+v", h)
	}
	if polls, err := strconv.Atoi(h.lines[0]); err != nil || polls > 10_000 {
		t.Errorf("five microseconds took %s polls", h.lines[0])
	}
}

// runLoop runs an application that prints how often it has looped, and returns that and the virtual time.
func runLoop(t *testing.T, args ...string) (rounds int, took time.Duration) {
	t.Helper()
	needs.Programs(t, args[0])
	h := runProgram(t, Program{Args: args, Application: &Application{ErrorLine: func(line string) { t.Log(line) }}})
	rounds, err := strconv.Atoi(strings.Join(h.lines, "\n"))
	if err != nil {
		t.Fatalf("%+v", h)
	}
	return rounds, h.took
}

func TestLoopsThatNeverSleepEnd(t *testing.T) {
	const span = 50 * time.Millisecond
	python := func(setup, condition string) []string {
		const loop = `import ctypes, select, threading, time
done, rounds, libc = [], 0, ctypes.CDLL(None)
%s
while %s:
    rounds += 1
print(rounds)`
		return []string{"python3", "-S", "-c", fmt.Sprintf(loop, setup, condition)}
	}
	const timer = "threading.Timer(0.05, done.append, [1]).start()"
	for name, c := range map[string]struct {
		args      []string
		maxRounds int
	}{
		"time of day":     {python("due = time.time() + 0.05", "time.time() < due"), 80_000},
		"monotonic clock": {python("due = time.monotonic() + 0.05", "time.monotonic() < due"), 1_200_000},
		"sleep of zero":   {python(timer, "not done and not libc.usleep(0)"), 80_000},
		"poll":            {python(timer, "not done and select.select([], [], [], 0)"), 80_000},
		"yield":           {python(timer, "not done and not libc.sched_yield()"), 80_000},
		"expired timeout": {python(timer, "not done and libc.sem_timedwait(bytes(32), bytes(16))"), 80_000},
		"node": {
			[]string{"node", "-p", "let n = 0; for (const due = Date.now() + 50; Date.now() < due; ) n++; `${n}`"},
			80_000,
		},
		"shell": {
			[]string{"sh", "-c", `due=$(($(date +%s%3N) + 50)); n=0
				while [ "$(date +%s%3N)" -lt $due ]; do n=$((n + 1)); done; echo $n`},
			1500,
		},
	} {
		t.Run(name, func(t *testing.T) {
			rounds, took := runLoop(t, c.args...)
			if rounds > c.maxRounds || took < span-time.Millisecond || took > span+span/8 {
				t.Errorf("%v took %d rounds and %v", span, rounds, took)
			}
		})
	}
}

// Celery beat wakes 10 ms before each task, and compares its whole schedule for each look at the clock.
func TestASchedulerPollsLessAfterItsFirstRound(t *testing.T) {
	const rounds, program = 10, `import time
looks, late = 0, set()
for round in range(%d + 1):
    due = time.time() + 30
    time.sleep(29.99)
    while time.time() < due:
        looks += round > 0
    late.add(int((time.time() - due) * 1e5))
print(looks if len(late) == 1 else late)`
	if looks, _ := runLoop(t, "python3", "-S", "-c", fmt.Sprintf(program, rounds)); looks > rounds*3000 {
		t.Errorf("%d later rounds took %d looks", rounds, looks)
	}
}

// A worker that stamps each of its rows must not lose its lease for that.
func TestComputationPaysAtMostAMicrosecondForARead(t *testing.T) {
	const program = `import time
for _ in range(%d):
    for _ in range(%d):
        time.%s()
    time.sleep(1e-6)
print(0)`
	const slack = 100 * time.Microsecond
	for _, c := range []struct {
		batches, reads int
		clock          string
		atMost         time.Duration
	}{
		{10, 19_000, "time", slack},
		{2, 700_000, "monotonic", slack},
		{1, 1_000_000, "time", time.Second},
	} {
		_, took := runLoop(t, "python3", "-S", "-c", fmt.Sprintf(program, c.batches, c.reads, c.clock))
		if took > c.atMost {
			t.Errorf("%+v took %v", c, took)
		}
	}
}

// The JDK reads the clock through the last microsecond of each timeout.
func TestShortWaitsAreCheapAndExact(t *testing.T) {
	const program = `import time
rounds = 0
for _ in range(20):
    time.sleep(0.001)
    due = time.monotonic_ns() + 500
    while (late := time.monotonic_ns() - due) < 0:
        rounds += 1
    assert late < 2000, late
print(rounds)`
	if rounds, _ := runLoop(t, "python3", "-S", "-c", program); rounds > 2_000_000 {
		t.Errorf("20 waits took %d rounds", rounds)
	}
}

func TestReadingInputIsNotPolling(t *testing.T) {
	const program = `import os, sys, time
file = os.open(sys.executable, os.O_RDONLY)
for _ in range(10):
    os.%s
    for _ in range(15_000):
        time.time()
print(0)`
	for _, read := range []string{"read(file, 100)", "pread(file, 100, 0)"} {
		if _, took := runLoop(t, "python3", "-S", "-c", fmt.Sprintf(program, read)); took > 10*time.Microsecond {
			t.Errorf("%s: it took %v", read, took)
		}
	}
}

// The steps of this loop are so far apart that only the check of a silent program sees its CPU time.
func TestSlowEndlessLoopIsReported(t *testing.T) {
	defer func(limit time.Duration) { maxCPUPerRun = limit }(maxCPUPerRun)
	maxCPUPerRun = 300 * time.Millisecond
	const loop = "import time\nwhile time.time(): sum(range(9999))"
	h := runProgram(t, Program{Args: []string{"python3", "-S", "-c", loop}})
	if h.err == nil || !strings.Contains(h.err.Error(), "polls the clock") {
		t.Errorf("%+v", h)
	}
}

func TestCPULimitReplacesTheUsualLimits(t *testing.T) {
	defer func(step, run time.Duration) { maxCPUPerStep, maxCPUPerRun = step, run }(maxCPUPerStep, maxCPUPerRun)
	maxCPUPerStep, maxCPUPerRun = time.Millisecond, time.Millisecond
	const computes = "import time\nwhile time.process_time() < 0.7: sum(range(9999))"
	for limit, want := range map[time.Duration]string{time.Minute: "exit status 0", time.Millisecond: "more than 1ms"} {
		application := &Application{CPULimit: limit}
		h := runProgram(t, Program{Args: []string{"python3", "-S", "-c", computes}, Application: application})
		if h.err == nil || !strings.Contains(h.err.Error(), want) {
			t.Errorf("with a limit of %v: %+v", limit, h)
		}
	}
}
