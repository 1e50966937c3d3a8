// Package wait provides context-aware waits for retry, renewal and polling loops.
package wait

import (
	"context"
	"time"
)

// For sleeps for d, or returns ctx's error if ctx is done first. If d <= 0, it only checks ctx.
func For(ctx context.Context, d time.Duration) error {
	if err := ctx.Err(); err != nil || d <= 0 {
		return err
	}
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-timer.C:
		return nil
	}
}

// WithGrace returns a context that is canceled d after ctx is done, for a request whose reply is worth
// a short wait. The caller must call cancel.
func WithGrace(ctx context.Context, d time.Duration) (longer context.Context, cancel context.CancelFunc) {
	longer, end := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		timer := time.NewTimer(d)
		defer timer.Stop()
		select {
		case <-timer.C:
			end()
		case <-longer.Done(): // the caller's cancel
		}
	})
	return longer, func() {
		stop()
		end()
	}
}
