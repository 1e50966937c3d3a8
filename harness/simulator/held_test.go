package simulator

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/holdfast-io/holdfast/harness/blame"
	"github.com/holdfast-io/holdfast/history"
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
		{"a lock of this module closes a subscriber that dials", []string{stack("sync.Mutex.Lock", lock, strings.Replace(listen, "Receive", "Close", 1), ours), stack("select (durable)", read, listen)}, true},
		{"the holder dials", []string{stack("sync.Mutex.Lock", lock, renew), stack("select (durable)", dial, release)}, true},
		{"a closure reads", []string{stack("sync.Mutex.Lock", lock, release, door), stack("chan receive (durable)", read, closure)}, true},
		{"the library reads by itself", []string{stack("sync.Mutex.Lock", lock, release, door), stack("chan receive (durable)", read, dial)}, false},
		{"a subscriber listens", []string{stack("sync.Mutex.Lock", lock, release, door), stack("chan receive (durable)", read, listen, closure)}, false},
		{"another lock sleeps", []string{stack("sync.Mutex.Lock", lock, renew), stack("sleep (durable)", other)}, false},
		{"the holder waits for a reader", []string{stack("sync.Mutex.Lock", lock, renew), stack("chan send (durable)", release)}, false},
		{"it waits for itself", []string{stack("sync.Mutex.Lock", lock, release, ours)}, false},
		{"it spins", []string{stack("running", renew), stack("chan receive (durable)", read, release)}, false},
		{"another bubble", []string{stack("sync.Mutex.Lock", lock, renew), strings.Replace(stack("sleep (durable)", release), "bubble 3", "bubble 4", 1)}, false},
	} {
		if got := heldUp(blame.OfLastRun(strings.Join(c.dump, "\n\n")), nil) != ""; got != c.wants {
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

// TestCallerMayHold tells calls as "client process f type acquisition".
func TestCallerMayHold(t *testing.T) {
	const holds = "c1 1 acquire invoke 1, c1 1 acquire ok 1, "
	for _, c := range []struct {
		name, calls   string
		shared, wants bool
	}{
		{"two threads ask", "c1 1 acquire invoke 1, c1 2 acquire invoke 2", false, true},
		{"two clients ask", "c1 1 acquire invoke 1, c2 2 acquire invoke 2", false, false},
		{"two clients ask at one mutex", "c1 1 acquire invoke 1, c2 2 acquire invoke 2", true, true},
		{"a thread asks beside the holder", holds + "c1 2 acquire invoke 2", false, true},
		{"it was refused before", holds + "c1 2 acquire invoke 2, c1 2 acquire fail 2, c1 2 acquire invoke 3", false, false},
		{"the holder releases", holds + "c1 1 release invoke 1", false, false},
		{"the hold is over", holds + "c1 1 release invoke 1, c1 1 release ok 1, c1 1 acquire invoke 2", false, false},
	} {
		var events []history.Event
		for call := range strings.SplitSeq(c.calls, ", ") {
			op := &history.Op{}
			if _, err := fmt.Sscan(call, &op.Client, &op.Process, &op.F, &op.Type, &op.Acq); err != nil {
				t.Fatal(err)
			}
			events = append(events, history.Event{Op: op})
		}
		if got := callerMayHold(events, c.shared); got != c.wants {
			t.Errorf("%s: %v", c.name, got)
		}
	}
}

var ofThePackage, onTheHeap = sync.Mutex{}, []*sync.Mutex{}

func TestOfAllClients(t *testing.T) {
	onTheHeap = append(onTheHeap, new(sync.Mutex))
	for mu, want := range map[*sync.Mutex]bool{&ofThePackage: true, onTheHeap[0]: false} {
		if got := ofAllClients(fmt.Sprintf("internal/sync.(*Mutex).lockSlow(%p)", mu)); got != want {
			t.Errorf("%p: %v", mu, got)
		}
	}
}

// TestStuckInTheBackground: no call of the harness leads to a renewer.
func TestStuckInTheBackground(t *testing.T) {
	const head = "goroutine 7 [sync.Mutex.Lock, synctest bubble 3]:\nsync.(*Mutex).Lock(...)\n"
	for frame, want := range map[string]bool{"example.org/locks.(*Lock).renew(0xc0a0)": true, "github.com/redis/go-redis/v9.(*PubSub).Ping(0xc0b0)": false} {
		if got := blame.Stuck(head+frame, false) != ""; got != want {
			t.Errorf("%s: %v", frame, got)
		}
	}
}
