package sim

import (
	"bytes"
	"cmp"
	"runtime"
	"strconv"
)

// goroutine is a goroutine's ID and that of the goroutine that started it, or 0.
type goroutine struct{ id, parent uint64 }

// traces returns the stack trace of this goroutine, or of all.
func traces(all bool) []byte {
	for size := 8 << 10; ; size *= 8 {
		text := make([]byte, size)
		if n := runtime.Stack(text, all); n < size {
			return text[:n]
		}
	}
}

// parseGoroutine reads the IDs in one stack trace, which is the only place where Go shows them:
//
//	goroutine 21 [running]:
//	...
//	created by sync.(*WaitGroup).Go in goroutine 7
func parseGoroutine(trace []byte) goroutine {
	_, creator, _ := bytes.Cut(trace, []byte("\ncreated by "))
	creator, _, _ = bytes.Cut(creator, []byte("\n"))
	return goroutine{id: firstGoroutineID(trace), parent: firstGoroutineID(creator)}
}

func firstGoroutineID(text []byte) uint64 {
	_, rest, _ := bytes.Cut(text, []byte("goroutine "))
	digits, _, _ := bytes.Cut(rest, []byte(" "))
	id, _ := strconv.ParseUint(string(digits), 10, 64) // 0 if there is none
	return id
}

// liveGoroutines returns the goroutines of the process by their IDs.
func liveGoroutines() map[uint64]goroutine {
	live := map[uint64]goroutine{}
	for trace := range bytes.SplitSeq(traces(true), []byte("\n\n")) {
		g := parseGoroutine(trace)
		live[g.id] = g
	}
	return live
}

// compareAncestry orders two goroutines in a way that does not depend on the scheduler.
//
// On one CPU, IDs rise in the order of creation. That is program order for the children of one
// goroutine, but the scheduler's order for those that two parents start at one instant. So the
// oldest known ancestors that differ decide. live is slow, and is called only if the parents differ.
func compareAncestry(a, b goroutine, live func() map[uint64]goroutine) int {
	for a.parent != b.parent && a.parent != 0 && b.parent != 0 {
		a = goroutine{id: a.parent, parent: live()[a.parent].parent}
		b = goroutine{id: b.parent, parent: live()[b.parent].parent}
	}
	return cmp.Compare(a.id, b.id)
}
