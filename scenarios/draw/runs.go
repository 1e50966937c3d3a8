package draw

import (
	"iter"
	"math"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/family"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Test is a random test of one lock, which lasts for a time limit.
type Test struct {
	Scenario  *scenarios.Scenario
	Lock      impl.Spec
	Families  []family.Family
	Seed      uint64
	TimeLimit time.Duration
	// TTL is that of every run, unless DrawsTTL is set.
	TTL      time.Duration
	DrawsTTL bool
	// Bounds, if set, make every run one of [Within].
	Bounds Bounds
}

// Run is one of the runs into which a test is divided.
type Run struct {
	// Round is 0 for the first run, 1 for the second, and so on.
	Round       int
	Seed        uint64
	TTL, Length time.Duration
	// IsShort is true for a run of [Short] or [Within], and false for one of [Long].
	IsShort bool
}

const (
	// SeedStride separates the seeds of the runs of a test. The first run has the test's seed, and the runs of two
	// nearby seeds have nothing in common.
	SeedStride = 1_000_000
	// Apart from tours, one run in longPeriod is long, beginning with the one after firstLong short ones.
	longPeriod = 40
	firstLong  = 9
)

// Runs yields independent runs that together last for the time limit. All that it decides about a run follows from
// that run's seed, so a test with the seed and the length of a run consists of just that run.
func Runs(t Test) iter.Seq[Run] {
	return func(yield func(Run) bool) {
		var r Run
		for left, next := t.TimeLimit, t.Seed; left > 0; left -= r.Length {
			if t.Bounds.IsZero() && t.hasShortRuns() && slices.Contains(tourRounds, r.Round) {
				r.Seed = tourSeed(next)
			} else {
				r.Seed, next = next, next+SeedStride
			}
			if r = t.complete(r, left); !yield(r) {
				return
			}
			r.Round++
		}
	}
}

// IsReplay reports whether the test consists of exactly one whole short run, as its Replay line asks for.
func (t Test) IsReplay() bool {
	r := t.complete(Run{Seed: t.Seed}, math.MaxInt64)
	return r.IsShort && r.Length == t.TimeLimit
}

// complete returns a run with what its seed decides, given the time that is left.
func (t Test) complete(r Run, left time.Duration) Run {
	if !t.Bounds.IsZero() { // the last run is not shortened, or its one long hold would lack rivals
		r.IsShort, r.TTL, r.Length = true, t.TTL, t.Bounds.length(r.Seed, t.TTL)
		return r
	}
	r.IsShort = t.isShort(r.Seed)
	r.TTL = t.ttl(r)
	r.Length = t.Scenario.Length.Of(r.TTL)
	if r.IsShort {
		r.Length = min(r.Length, t.shortLength(r))
	}
	r.Length = min(max(r.Length.Truncate(time.Millisecond), time.Millisecond), left)
	return r
}

// drawnTTLs are mostly short, because a client's own timeouts and retry delays are fixed. Fractions of a second show
// a lock that rounds its TTL.
var drawnTTLs = []time.Duration{
	800 * time.Millisecond, time.Second, time.Second, 1500 * time.Millisecond, 1500 * time.Millisecond,
	2500 * time.Millisecond, 10 * time.Second,
}

// TTL returns the TTL that a seed draws for a run, if its test has none of its own.
func TTL(seed uint64, isShort bool) time.Duration {
	if isShort && !isTour(seed) {
		return pick(newSource(seed, "ttl"), drawnTTLs...)
	}
	return time.Second // a long run or a tour with a long TTL would use up the time limit
}

func (t Test) ttl(r Run) time.Duration {
	ttl := TTL(r.Seed, r.IsShort)
	if !t.DrawsTTL || ttl < 2*t.Lock.MinHold {
		return t.TTL
	}
	return ttl
}

// hasShortRuns reports whether the scenario leaves a run free to be short.
func (t Test) hasShortRuns() bool {
	s := t.Scenario
	hasTimeline := len(s.Nemesis) > 0 || len(s.Workload.Windows) > 0
	// A test as a whole needs contention and a fault that meets a hold. Other requirements are for each run.
	ofEachRun := s.Coverage
	ofEachRun.Contention, ofEachRun.FaultOverlapsOp = false, false
	return !hasTimeline && ofEachRun == history.Coverage{}
}

func (t Test) isShort(seed uint64) bool {
	hasLongRuns := slices.ContainsFunc(t.Families, func(f family.Family) bool { return slices.Contains(longFamilies, f) })
	isLong := hasLongRuns && seed/SeedStride%longPeriod == firstLong && !isTour(seed)
	return t.hasShortRuns() && !isLong
}

// shortLength leaves room for a round of the scenario's own workload.
func (t Test) shortLength(r Run) time.Duration {
	length := ShortLength(r.Seed).Of(r.TTL)
	if isTour(r.Seed) {
		length = tourLength(len(t.Families)).Of(r.TTL)
	}
	if w := t.Scenario.Workload; !t.Scenario.Drawn.Workload {
		length += w.Hold.Of(r.TTL) + w.Think.Of(r.TTL)
	}
	return length
}

// ShortLength draws the length of a short run.
func ShortLength(seed uint64) nemesis.Span {
	return newSource(seed, "length").spanAmong(1500, 2500, 4000)
}
