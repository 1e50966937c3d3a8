package process

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/cluster"
)

// losses are what a world said is gone.
type losses struct {
	mu   sync.Mutex
	said []string
}

func (l *losses) add(lost *cluster.Lost) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.said = append(l.said, lost.Error())
}

func (l *losses) all() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.said)
}

// await wants one loss, soon, and no other until the test's end.
func (l *losses) await(t *testing.T, words ...string) {
	t.Helper()
	begin := time.Now()
	eventually(t, "the loss", func() bool { return len(l.all()) > 0 })
	t.Logf("told after %v: %s", time.Since(begin).Round(time.Millisecond), l.all()[0])
	for _, word := range words {
		if !strings.Contains(l.all()[0], word) {
			t.Errorf("it says %q, without %q", l.all()[0], word)
		}
	}
	t.Cleanup(func() { // runs before the world is closed
		if all := l.all(); len(all) != 1 {
			t.Errorf("told: %q", all)
		}
	})
}

// TestAFaultMeetsAServerThatDied: that it is killed again excuses nothing.
func TestAFaultMeetsAServerThatDied(t *testing.T) {
	s := &foreignServer{done: make(chan struct{})}
	l := &serverRun{server: s}
	s.gone("it died", nil)
	l.expectEnd()
	if !l.exitedUnexpectedly() {
		t.Error("a death was excused by what came after it")
	}
}

// TestADeathIsToldWhenTheWorldEnds, if it came first: which of the two is seen
// first is chance.
func TestADeathIsToldWhenTheWorldEnds(t *testing.T) {
	var l losses
	w := &World{cfg: Config{OnLost: l.add, Log: slog.New(slog.DiscardHandler)}}
	w.ctx, w.cancel = context.WithCancel(t.Context())
	w.cancel()
	s := &foreignServer{done: make(chan struct{})}
	s.gone("it died", nil)
	const often = 50
	for range often {
		(&node{w: w, server: s}).watch()
	}
	w.wg.Wait()
	if n := len(l.all()); n != often {
		t.Errorf("%d of %d deaths were told", n, often)
	}
}
