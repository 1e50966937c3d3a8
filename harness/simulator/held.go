package simulator

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/harness/blame"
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
// goroutines; empty where it does not. Where threads share a lock object, the other one
// may have the mutex for the whole of its work.
func heldUp(dump string, threads bool) string {
	all := strings.Split(dump, "\n\n")
	for _, waiter := range all {
		if waitsForMutex(waiter) && blame.Lock(waiter) && slices.ContainsFunc(all, func(g string) bool {
			return !waitsForMutex(g) && (threads && strings.Contains(g, threadFrame) || mayHold(g, waiter))
		}) {
			return fmt.Sprintf("the sim world cannot go on: a goroutine waits for a mutex (%s) whose holder may wait for the network or sleep, "+
				"and that stops virtual time; a channel with one place does not, and --on process plays it as it is", blame.Line(waiter))
		}
	}
	return ""
}

// mayHold says whether a goroutine that needs time to go on may have the mutex for which
// another one waits: it sleeps or waits for the network inside the same object, or it waits
// for a reply anywhere in the lock's code. Two calls to a lock are those of two clients.
func mayHold(g, waiter string) bool {
	network := strings.Contains(g, "\n"+simDir) || strings.Contains(g, poolDir)
	if !network && !strings.Contains(state(g), "[sleep") {
		return false
	}
	mine, theirs := frames(g), frames(waiter)
	if slices.ContainsFunc(objects(mine), func(o string) bool { return slices.Contains(objects(theirs), o) }) {
		return true
	}
	own := slices.ContainsFunc(mine, func(frame string) bool { return !strings.HasPrefix(frame, libraryDir) })
	return network && own && !strings.Contains(g, listenFrame) && !(blame.Called(g) && blame.Called(waiter))
}

// What stacks show of the simulator, the harness and the client libraries.
const (
	simDir      = blame.Module + "cluster/sim."
	threadFrame = blame.Module + "harness/play.(*actor)."
	libraryDir  = "github.com/redis/"
	poolDir     = libraryDir + "go-redis/v9/internal/pool." // dials in a goroutine of its own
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

// frames are the calls of a stack that are those of a lock or of its libraries.
func frames(g string) []string {
	return slices.DeleteFunc(strings.Split(g, "\n"), func(line string) bool {
		return !strings.HasPrefix(line, blame.LockDir) && (!blame.IsForeign(line) || strings.HasPrefix(line, blame.Module))
	})
}

// receiver is the object of a method in a stack, by its type and its address.
var receiver = regexp.MustCompile(`\.(\(\*\w+\))\.\w+\((0x[0-9a-f]+)`)

// objects are those whose methods some calls are.
func objects(frames []string) (all []string) {
	for _, frame := range frames {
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
