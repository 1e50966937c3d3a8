package hosted

import (
	"fmt"
	"maps"
	"runtime"
	"slices"

	"github.com/holdfast-io/holdfast/internal/engine/blame"
	"github.com/holdfast-io/holdfast/internal/system/goroutines"
)

// senders finds the line that has sent a command. A child's connections are ordinary sockets, so no code of holdfast
// sees the write. But right after it, the sender is among the goroutines that wait for a server.
type senders struct {
	// waiting has the stack of each such goroutine at the previous command, by its ID.
	waiting map[uint64][]string
	// previous is the sender of that command.
	previous []string
}

// latest returns the stack of the goroutine that has just sent a command. It is nil if several places may have: a wrong
// line is worse than none.
func (s *senders) latest() []string {
	waiting := map[uint64][]string{}
	var arrived [][]string
	for id, g := range goroutines.Live() {
		if frames := g.Frames(); blame.AwaitsServer(frames) {
			waiting[id] = format(frames)
			if !slices.Equal(s.waiting[id], waiting[id]) {
				arrived = append(arrived, waiting[id])
			}
		}
	}
	all := slices.Collect(maps.Values(waiting))
	isPrevious := func(stack []string) bool { return slices.Equal(stack, s.previous) }
	switch {
	case len(arrived) > 0:
		s.previous = only(arrived)
	case !slices.ContainsFunc(all, isPrevious): // otherwise it has repeated its command
		s.previous = only(all)
	}
	s.waiting = waiting
	return s.previous
}

// only returns the one stack that all have, or nil.
func only(stacks [][]string) []string {
	if stacks = slices.CompactFunc(stacks, slices.Equal); len(stacks) == 1 {
		return stacks[0]
	}
	return nil
}

// format omits the frames of the standard library, which differ between the steps of one request.
func format(frames []runtime.Frame) (lines []string) {
	for _, f := range frames {
		if blame.IsForeign(f.Function) {
			lines = append(lines, fmt.Sprintf("%s:%d %s", f.File, f.Line, f.Function))
		}
	}
	return lines
}

// leak describes the goroutines that the closed lock has left behind, or returns "". Their number must have grown with
// its use, because a package may start some for as long as its process lives.
func (s *server) leak() string {
	s.mu.Lock()
	settled := s.settled
	s.mu.Unlock()
	if settled == 0 {
		return ""
	}
	started := map[string]int{}
	for id, g := range goroutines.Live() {
		if line := blame.LockLine(g.Frames()); id > settled && line != "" {
			started[line]++
		}
	}
	for _, line := range slices.Sorted(maps.Keys(started)) {
		if started[line] > 1 {
			return "goroutines of the lock are still at " + line + " after everything was closed"
		}
	}
	return ""
}
