package judge

import (
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/checker/judge/attribution"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
)

// ConfirmLease judges a run whose key outlasts the TTL, if the lease does not. A lock may keep the
// lease's end in a score or a field, and give the key an expiry only to clean up. endsInTime tests
// that, and is called only if it matters. ok reports whether the run has new results.
func ConfirmLease(run Run, h *history.History, setup Setup, endsInTime func() bool) (_ Run, ok bool) {
	results := withheldResults(run, h, setup)
	tooShort := slices.ContainsFunc(results, func(r checker.Result) bool { return r.Name == checks.TTL && r.Kinds[checker.TooShort] > 0 })
	if results == nil || tooShort || !endsInTime() {
		return run, false
	}
	run.Checks = results
	return run, true
}

// RecallLease is [ConfirmLease] with the stored verdict of the same history in place of the test.
func RecallLease(run, stored Run, h *history.History, setup Setup) (_ Run, ok bool) {
	_, skipped := resultOf(stored, WorldCheck)
	results := withheldResults(run, h, setup)
	if results == nil || skipped {
		return run, false
	}
	run.Checks = results
	return run, true
}

// withheldResults returns the results that [Check] has withheld from a run because its key's expiry
// is not its TTL, or nil. It asks the history, so it does not depend on how a reason was worded.
func withheldResults(run Run, h *history.History, setup Setup) []checker.Result {
	if _, skipped := resultOf(run, WorldCheck); !skipped || run.HistorySHA256 == "" { // without a hash, the world has skipped it
		return nil
	}
	_, results := checker.JudgeInFull(h)
	if undeclaredFixedTTL(h, results) == "" {
		return nil
	}
	classify(func() *attribution.Trace { return TraceOf(run, h) }, results, setup)
	return results
}

// undeclaredFixedTTL returns why a run cannot be judged if the lock has a TTL of its own, or "".
// Every bound of the checks is derived from the TTL that was requested. A wrong unit is still a bug.
func undeclaredFixedTTL(h *history.History, results []checker.Result) string {
	i := slices.IndexFunc(results, func(r checker.Result) bool { return r.Name == checks.TTL })
	if i < 0 || len(results[i].Violations) == 0 {
		return ""
	}
	// With Until the holder knows a shorter lease, and is judged by it. A key without an expiry is a bug at any TTL.
	isJudgedIfShort := h.Header.Has(impl.AbilityUntil) || results[i].Kind == checker.NoTTL
	for _, v := range results[i].Violations {
		tooShort := v.Kind == checker.TooShort && !isJudgedIfShort
		if v.Kind != checker.TooLong && !tooShort || !setsFirstExpiry(h.Events, v.Ops[0]) {
			continue
		}
		asked, got := h.Header.TTL, time.Duration(h.Events[v.Ops[0]].Server.PTTL)*time.Millisecond
		own := got.Round(time.Second)
		rounded, wrongUnit := (own-asked).Abs() < time.Second, (own-1000*asked).Abs() <= time.Second
		if followsClock(h.Events[v.Ops[0]], asked) {
			continue
		}
		if own <= 0 || own > impl.MostTTL || (got-own).Abs() > own/100 || rounded || wrongUnit {
			continue
		}
		return fmt.Sprintf("the lock's key expires after %v, although its TTL is %v. Pass the TTL on to the lock. If it has none to set, or "+
			"derives its expiry from the TTL, build it with a constant and declare the expiry: set Config.FixedTTL, or fixed_ttl: %v in a lock file", own, asked, own)
	}
	return ""
}

// setsFirstExpiry reports whether the command at an index is the first to leave its key with an expiry.
func setsFirstExpiry(events []history.Event, i int) bool {
	return !slices.ContainsFunc(events[:i], func(e history.Event) bool {
		return e.Server != nil && e.Server.Key == events[i].Server.Key && e.Server.PTTL > 0
	})
}

// followsClock reports whether a command's expiry is the requested one, given as a time of day to a node whose clock
// was off. Such a lock has no TTL of its own.
func followsClock(command history.Event, asked time.Duration) bool {
	offset := time.Duration(command.Server.Clock - command.T)
	got := time.Duration(command.Server.PTTL) * time.Millisecond
	return (got + offset - asked).Abs() < asked/facts.TTLTolerance
}
