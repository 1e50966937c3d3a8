package trace

import "time"

// Epoch is the time of day at which the setup starts. It begins a year, so that late workers are
// unlikely to see another date than the first worker.
var Epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// The time scales of a run.
const (
	// ReplyTime is longer than any exchange with a server takes.
	ReplyTime = 3 * time.Millisecond
	// NoticeableDelay is the length from which a wait counts as a pause.
	NoticeableDelay = 20 * time.Millisecond
	// BriefPause is shorter than any timeout or lease.
	BriefPause = 50 * time.Millisecond
	// ElectionTime is a little longer than the servers usually need to replace a primary.
	ElectionTime = 3500 * time.Millisecond
	// DefaultSilence is how long the replicas of a service must make no request for a run to end.
	DefaultSilence = time.Minute
	// ProbeDelay is the time after which a worker asks for a lock that was left behind without a TTL.
	ProbeDelay = time.Hour
	// Forever is later than any event.
	Forever = time.Duration(1 << 62)
)

// TimeOfDay returns what a correct clock shows at a time of the run.
func (t *Trace) TimeOfDay(at time.Duration) time.Time { return Epoch.Add(t.Began + t.Startup + at) }

// AnyUnprepared is like [Trace.Any], but leaves out the events of the [Conditions.Preparation].
func (t *Trace) AnyUnprepared(match func(*Event) bool) bool {
	return t.Any(func(e *Event) bool { return (e.At < -t.Preparation || !e.IsStartup()) && match(e) })
}
