package play

import (
	"context"
	"reflect"
	"time"

	"github.com/holdfast-io/holdfast/core/history"
)

// noticeLosses records the loss notices that have come during a call, and reports whether there was one. It must
// follow the call at once, so that the history shows that the holder could not see them earlier.
func noticeLosses(held []*hold) (isLost bool) {
	for _, h := range held {
		if !h.isLost() {
			continue
		}
		isLost = true
		if !h.hasNoticed {
			h.noteLoss()
		}
	}
	return isLost
}

func (h *hold) noteLoss() {
	h.hasNoticed = true
	h.note(history.Lost)
}

// sleep waits for a time, or until a lease is lost. It reports whether ctx has ended the wait.
func sleep(ctx context.Context, d time.Duration, held []*hold) (isCanceled bool) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	if len(held) > 1 {
		receive := func(c any) reflect.SelectCase {
			return reflect.SelectCase{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(c)}
		}
		cases := []reflect.SelectCase{receive(ctx.Done()), receive(timer.C)}
		for _, h := range held {
			cases = append(cases, receive(h.lost()))
		}
		chosen, _, _ := reflect.Select(cases)
		return chosen == 0
	}
	var lost <-chan struct{}
	if len(held) == 1 {
		lost = held[0].lost()
	}
	select {
	case <-timer.C:
	case <-lost:
	case <-ctx.Done():
		return true
	}
	return false
}
