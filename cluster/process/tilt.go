package process

import (
	"context"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/servers/redisadmin"
	"github.com/holdfast-io/holdfast/internal/system/wait"
)

// tiltEvery is the time between two looks at the sentinels.
const tiltEvery = 250 * time.Millisecond

// unattended remembers a failover that was due and that the sentinels did not carry out
// since they were in TILT.
type unattended struct {
	mu  sync.Mutex
	why string
}

func (u *unattended) set(why string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.why = why
}

// Unattended says why the sentinels did not replace a primary that they missed; empty
// where they did, or missed none. Nothing follows for a lock from such a run.
func (w *World) Unattended() string {
	w.tilted.mu.Lock()
	defer w.tilted.mu.Unlock()
	return w.tilted.why
}

// watchSentinels looks for failovers that nobody carries out, until the world ends.
func (w *World) watchSentinels() {
	for wait.For(w.ctx, tiltEvery) == nil {
		d := w.admin()
		d.Up = w.answeringNow
		ctx, cancel := context.WithTimeout(w.ctx, time.Second)
		if why := d.MissedFailover(ctx); why != "" {
			w.tilted.set(why)
		}
		cancel()
	}
}

// inTilt reports whether a sentinel is in TILT mode.
func (w *World) inTilt(ctx context.Context, name string) bool {
	if !w.answeringNow(name) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	tilt, _, err := redisadmin.Tilt(ctx, w.nodes[name].direct)
	return tilt && err == nil
}
