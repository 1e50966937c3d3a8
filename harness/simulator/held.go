package simulator

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/harness/blame"
	"github.com/holdfast-io/holdfast/history"
)

// A goroutine that waits for a mutex keeps virtual time from going on, although
// whoever has the mutex may only wait for a reply, which needs time to arrive:
//
//	goroutine 1   (*Lock).Release   mu.Lock, EVAL ...... reads the reply
//	goroutine 2   (*Lock).renew     mu.Lock ............ waits for goroutine 1
//
// On real servers both go on. That is a limit of the simulator and no hang of the
// lock. So it is with go-redis's PubSub, which dials under a mutex. No stack says who has
// a mutex, so that a lock hangs only where nobody is seen who could give it back.

// heldUp is why a run that stands still like that proves nothing, by the stacks of its
// goroutines and its events; empty where it does not.
func heldUp(dump string, events []history.Event) string {
	all := strings.Split(dump, "\n\n")
	for _, waiter := range all {
		if !waitsForMutex(waiter) {
			continue
		}
		if blame.Called(waiter) && callerMayHold(events, ofAllClients(waiter)) ||
			slices.ContainsFunc(all, func(g string) bool { return !waitsForMutex(g) && mayHold(g, waiter) }) {
			return fmt.Sprintf("the sim world cannot go on: a goroutine waits for a mutex (%s) whose holder may wait for the network or sleep, "+
				"and that stops virtual time: whether the lock deadlocks here is not known. "+
				"Take a channel with one place, or real servers (holdfast run --on process)", blame.Line(waiter))
		}
	}
	return ""
}

// callerMayHold says whether a call that waits for a mutex may wait for another caller of the
// same lock object, or of any where all share the mutex: for one whose call is under way, or,
// if it is an acquire, for a holder that has had the mutex since its grant. None has, once
// another acquire has come through.
func callerMayHold(events []history.Event, shared bool) bool {
	type callers struct {
		calls map[int]string // under way, by process
		keeps int            // the acquisition that was answered last, while it is held
	}
	objects := map[string]*callers{}
	for _, e := range events {
		op := e.Op
		if op == nil || op.F != history.Acquire && op.F != history.Release && op.F != history.Extend {
			continue
		}
		name := op.Client + " " + op.Lock
		if shared {
			name = ""
		}
		if objects[name] == nil {
			objects[name] = &callers{calls: map[int]string{}}
		}
		c := objects[name]
		if op.Type == history.Invoke {
			c.calls[op.Process] = op.F
			continue
		}
		delete(c.calls, op.Process)
		if op.F == history.Acquire && op.Type == history.OK {
			c.keeps = op.Acq
		} else if op.F == history.Acquire || op.F == history.Release && op.Acq == c.keeps {
			c.keeps = 0
		}
	}
	for _, c := range objects {
		if len(c.calls) > 1 || c.keeps != 0 && slices.Contains(slices.Collect(maps.Values(c.calls)), history.Acquire) {
			return true
		}
	}
	return false
}

// mutexAt finds the address of the mutex for which a goroutine waits.
var mutexAt = regexp.MustCompile(`\(\*Mutex\)\.lockSlow\((0x[0-9a-f]+)\)`)

// ofAllClients says whether a goroutine waits for a variable of a package, which the clients of
// a run share: those lie together in the program, far from the heap.
func ofAllClients(waiter string) bool {
	m := mutexAt.FindStringSubmatch(waiter)
	if m == nil {
		return false
	}
	const near = 32 << 20
	at, _ := strconv.ParseUint(m[1], 0, 64) // digits
	ours := uint64(reflect.ValueOf(&oneAtATime).Pointer())
	return max(at, ours)-min(at, ours) < near
}

// mayHold says whether a goroutine that needs time to go on may have the mutex for which
// another one waits: it sleeps or waits for the network inside the same object, or it waits
// for a reply anywhere in the lock's code. Between two calls [callerMayHold] decides.
func mayHold(g, waiter string) bool {
	network := strings.Contains(g, "\n"+simDir) || strings.Contains(g, poolDir)
	if !network && !strings.Contains(state(g), "[sleep") {
		return false
	}
	theirs := objects(waiter)
	return slices.ContainsFunc(objects(g), func(o string) bool { return slices.Contains(theirs, o) }) ||
		network && blame.Own(g) && !strings.Contains(g, listenFrame) && !(blame.Called(g) && blame.Called(waiter))
}

// What stacks show of the simulator, the harness and the client libraries.
const (
	simDir      = blame.Module + "cluster/sim."
	poolDir     = blame.LibraryDir + "go-redis/v9/internal/pool." // dials in a goroutine of its own
	listenFrame = ".(*PubSub).Receive"
)

// state is the first line of a goroutine's stack.
func state(g string) string {
	head, _, _ := strings.Cut(g, "\n")
	return head
}

func waitsForMutex(g string) bool {
	return strings.Contains(state(g), "[sync.Mutex") || strings.Contains(state(g), "[sync.RWMutex")
}

// receiver is the object of a method in a stack, by its type and its address.
var receiver = regexp.MustCompile(`\.(\(\*\w+\))\.\w+\((0x[0-9a-f]+)`)

// objects are those of a lock, or of its libraries, whose methods a stack has.
func objects(g string) (all []string) {
	for _, frame := range blame.Frames(g) {
		if m := receiver.FindStringSubmatch(frame); m != nil {
			all = append(all, m[1]+m[2])
		}
	}
	return all
}

// atRest says that nothing but the passing of time can move a run: all of its goroutines
// wait for that or for a mutex, and no other but the one who looks is about to run.
func atRest(all, own string) bool {
	return strings.Count(all, "[running") == 1 && !strings.Contains(all, "[runnable") &&
		!slices.ContainsFunc(strings.Split(own, "\n\n"), func(g string) bool {
			return !waitsForMutex(g) && !strings.Contains(state(g), blame.Waiting)
		})
}
