package bounds

import "context"

// Comparable returns the names of the built-in locks that an answer is compared with: one of each design.
func Comparable() []string {
	return []string{"basic", "basic+fence", "watchdog", "redlock", "redislock", "redsync"}
}

// AddOther adds another lock's verdict within the same bounds and, if it is unsafe, the TTL that it needs.
func (r *Result) AddOther(ctx context.Context, other *Search, b Bounds) {
	answer := other.Verdict(ctx, b)
	if answer.Verdict == Unsafe {
		other.AddLimits(ctx, answer, TTL)
	}
	if answer.Interrupted {
		r.Interrupted = true
		return
	}
	r.Others = append(r.Others, answer)
}
