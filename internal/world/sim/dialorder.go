package sim

import (
	"cmp"
	"context"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/system/goroutines"
)

// handshake is a connection that is being established, and how long that takes.
type handshake struct {
	conn *conn
	wait time.Duration
}

// pendingDial is a dial that waits for the end of its handshake.
type pendingDial struct {
	stack     [32]uintptr
	goroutine goroutines.Goroutine
	timer     *time.Timer
	// asked receives when another dial has begun at the same instant.
	asked chan struct{}
	// handshake and isIdentified are under the world's lock.
	handshake
	isIdentified bool
}

// isInterrupted waits for the end of the handshake. It returns true if the dial is canceled first, or must identify
// itself.
func (d *pendingDial) isInterrupted(ctx context.Context) bool {
	select {
	case <-d.timer.C:
		return false
	case <-d.asked:
	case <-ctx.Done():
	}
	return true
}

// caller returns the functions and the lines on the dial's stack. Unlike addresses and file
// names, they are the same in every build.
func (d *pendingDial) caller() (functions string, lines []int) {
	var names strings.Builder
	for frames, more := runtime.CallersFrames(d.stack[:]), true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		names.WriteString(frame.Function + " ")
		lines = append(lines, frame.Line)
	}
	return names.String(), lines
}

// compareCallers orders two dials by the code that made them.
func compareCallers(a, b *pendingDial) int {
	if a.stack == b.stack {
		return 0
	}
	functionsA, linesA := a.caller()
	functionsB, linesB := b.caller()
	return cmp.Or(cmp.Compare(functionsA, functionsB), slices.Compare(linesA, linesB))
}

// startDial starts the timer of a dial that has just opened a connection.
//
// Connections are numbered, and so given their latencies, in the order in which they are opened.
// For goroutines that dial at one instant, such as go-redis's pool and its Pub/Sub reconnect,
// that is the scheduler's order. They therefore trade connections until they are sorted by call
// stack, and then by ancestry. No virtual time has passed, so none has used its connection yet.
func (w *World) startDial(h handshake) *pendingDial {
	d := &pendingDial{handshake: h, asked: make(chan struct{}, 1), timer: time.NewTimer(h.wait)}
	w.mu.Lock()
	defer w.mu.Unlock()
	l := h.conn.up
	if now := time.Now(); !now.Equal(l.dialedAt) {
		l.dialedAt, l.dialing = now, nil
	}
	l.dialing = append(l.dialing, d)
	if len(l.dialing) == 1 {
		return d
	}
	for _, each := range l.dialing {
		select {
		case each.asked <- struct{}{}:
		default:
		}
	}
	return d
}

// identify records the stack and the ancestry of the calling dial. That is slow, and only needed if dials share their
// instant. The last one to do so sorts them all.
func (w *World) identify(d *pendingDial) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if d.isIdentified {
		return
	}
	d.goroutine, d.isIdentified = goroutines.Current(), true
	runtime.Callers(1, d.stack[:])
	l := d.conn.up
	isUnknown := func(each *pendingDial) bool { return !each.isIdentified }
	if len(l.dialing) < 2 || !time.Now().Equal(l.dialedAt) || slices.ContainsFunc(l.dialing, isUnknown) {
		return
	}
	var opened []handshake
	for _, each := range l.dialing {
		opened = append(opened, each.handshake)
	}
	slices.SortFunc(opened, func(a, b handshake) int { return cmp.Compare(a.conn.number, b.conn.number) })
	live := sync.OnceValue(goroutines.Live)
	slices.SortFunc(l.dialing, func(a, b *pendingDial) int {
		if order := compareCallers(a, b); order != 0 {
			return order
		}
		return compareAncestry(a.goroutine, b.goroutine, live)
	})
	for i, each := range l.dialing {
		each.handshake = opened[i]
		each.timer.Reset(each.wait)
	}
}

// endDial returns the connection that a dial has ended up with.
func (w *World) endDial(d *pendingDial) *conn {
	w.mu.Lock()
	defer w.mu.Unlock()
	d.timer.Stop()
	l := d.conn.up
	l.dialing = slices.DeleteFunc(l.dialing, func(other *pendingDial) bool { return other == d })
	return d.conn
}

// compareAncestry orders two goroutines in a way that does not depend on the scheduler.
//
// On one CPU, IDs rise in the order of creation. That is program order for the children of one
// goroutine, but the scheduler's order for those that two parents start at one instant. So the
// oldest known ancestors that differ decide. live is slow, and is called only if the parents differ.
func compareAncestry(a, b goroutines.Goroutine, live func() map[uint64]goroutines.Goroutine) int {
	for a.Parent != b.Parent && a.Parent != 0 && b.Parent != 0 {
		a = goroutines.Goroutine{ID: a.Parent, Parent: live()[a.Parent].Parent}
		b = goroutines.Goroutine{ID: b.Parent, Parent: live()[b.Parent].Parent}
	}
	return cmp.Compare(a.ID, b.ID)
}
