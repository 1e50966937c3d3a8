package simulator

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/harness/blame"
)

func TestHeldUp(t *testing.T) {
	stack := func(state string, frames ...string) string {
		return "goroutine 7 [" + state + ", synctest bubble 3]:\n" + strings.Join(frames, "\n")
	}
	const (
		lock    = "sync.(*Mutex).Lock(...)"
		read    = "github.com/holdfast-io/holdfast/cluster/sim.(*conn).Read(0xc0001, {0x1, 0x2})"
		renew   = "example.org/locks.(*Lock).renew(0xc0a0, {0x1, 0x2})"
		release = "example.org/locks.(*Lock).Release(0xc0a0)"
		other   = "example.org/locks.(*Lock).Release(0xc0b0)"
		ours    = "github.com/holdfast-io/holdfast/harness/play.(*Client).round(0xc0c0)"
		thread  = "github.com/holdfast-io/holdfast/harness/play.(*actor).work(0xc0d0)"
		door    = "github.com/holdfast-io/holdfast/harness/play.(*recorded).ask(0xc0e0)"
		dial    = "github.com/redis/go-redis/v9/internal/pool.(*ConnPool).queuedNewConn(0xc0f0)"
		listen  = "github.com/redis/go-redis/v9.(*PubSub).Receive(0xc100)"
		closure = "example.org/locks.New.func1({0x1, 0x2})"
	)
	for _, c := range []struct {
		name  string
		dump  []string
		wants bool
	}{
		{"the holder reads", []string{stack("sync.Mutex.Lock", lock, renew), stack("chan receive (durable)", read, release)}, true},
		{"the holder sleeps", []string{stack("sync.RWMutex.RLock", lock, renew), stack("sleep (durable)", release)}, true},
		{"another lock reads", []string{stack("sync.Mutex.Lock", lock, renew, door, ours), stack("chan receive (durable)", read, other, door, ours)}, false},
		{"the holder dials", []string{stack("sync.Mutex.Lock", lock, renew), stack("select (durable)", dial, release)}, true},
		{"a closure reads", []string{stack("sync.Mutex.Lock", lock, release, door), stack("chan receive (durable)", read, closure)}, true},
		{"the library reads by itself", []string{stack("sync.Mutex.Lock", lock, release, door), stack("chan receive (durable)", read, dial)}, false},
		{"a subscriber listens", []string{stack("sync.Mutex.Lock", lock, release, door), stack("chan receive (durable)", read, listen, closure)}, false},
		{"another lock sleeps", []string{stack("sync.Mutex.Lock", lock, renew), stack("sleep (durable)", other)}, false},
		{"another client works", []string{stack("sync.Mutex.Lock", lock, release, door), stack("select (durable)", thread)}, false},
		{"threads: another one works", []string{stack("sync.Mutex.Lock", lock, release, door), stack("select (durable)", thread)}, true},
		{"threads: all wait", []string{stack("sync.Mutex.Lock", lock, release, door, thread), stack("sync.Mutex.Lock", lock, renew, door, thread)}, false},
		{"the holder waits for a reader", []string{stack("sync.Mutex.Lock", lock, renew), stack("chan send (durable)", release)}, false},
		{"it waits for itself", []string{stack("sync.Mutex.Lock", lock, release, ours)}, false},
		{"it spins", []string{stack("running", renew), stack("chan receive (durable)", read, release)}, false},
		{"another bubble", []string{stack("sync.Mutex.Lock", lock, renew), strings.Replace(stack("sleep (durable)", release), "bubble 3", "bubble 4", 1)}, false},
	} {
		if got := heldUp(blame.OfLastRun(strings.Join(c.dump, "\n\n")), strings.HasPrefix(c.name, "threads")) != ""; got != c.wants {
			t.Errorf("%s: %v", c.name, got)
		}
	}
}

func TestAtRest(t *testing.T) {
	const (
		looks  = "goroutine 1 [running]:\n\n"
		waits  = "goroutine 7 [sync.Mutex.Lock, synctest bubble 3]:\n\ngoroutine 8 [sleep (durable), synctest bubble 3]:"
		writes = "\n\ngoroutine 9 [syscall, synctest bubble 3]:"
		beside = "\n\ngoroutine 2 [runnable]:"
	)
	for dump, want := range map[string]bool{looks + waits: true, looks + waits + writes: false, looks + waits + beside: false} {
		if got := atRest(dump, blame.OfLastRun(dump)); got != want {
			t.Errorf("%v of\n%s", got, dump)
		}
	}
}
