//go:build integration

package virtual

import (
	"strconv"
	"testing"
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
