package pauses

import (
	"context"
	"fmt"
	"io"
	"math"
	"runtime"
	"time"
)

const (
	tick = time.Millisecond
	// Shortest is the shortest stall that [Measure] records.
	Shortest = 5 * time.Millisecond
)

// Measure checks every millisecond whether this process was scheduled, until ctx is done,
// and writes the stalls as a table that [Read] accepts. It returns their number.
//
// It detects what stalls a whole machine, such as an overloaded host or a live migration.
// It does not detect pauses inside another process, such as garbage collections.
func Measure(ctx context.Context, w io.Writer) (stalls int, err error) {
	return MeasureFor(ctx, w, math.MaxInt64)
}

// MeasureFor is like [Measure], but also stops once it has observed the process for d.
func MeasureFor(ctx context.Context, w io.Writer, d time.Duration) (stalls int, err error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	begun := time.Now()
	if _, err := fmt.Fprintln(w, "at_s,stall_ms"); err != nil {
		return 0, err
	}
	for last := begun; ctx.Err() == nil && last.Sub(begun) < d; {
		time.Sleep(tick)
		now := time.Now()
		if stall := now.Sub(last) - tick; stall >= Shortest {
			stalls++
			if _, err := fmt.Fprintf(w, "%.3f,%.3f\n", last.Sub(begun).Seconds(), float64(stall)/1e6); err != nil {
				return stalls, err
			}
		}
		last = now
	}
	_, err = fmt.Fprintf(w, "%s%v\n", Said, time.Since(begun).Round(time.Millisecond))
	return stalls, err
}
