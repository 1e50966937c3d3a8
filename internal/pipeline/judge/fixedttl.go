package judge

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/impl"
)

const otherExpiry = "the lock's key expires after"

// HasOtherExpiry reports whether a run was not judged because its key's expiry is not its TTL.
func HasOtherExpiry(r Run) bool {
	reason, _ := NotJudged(r)
	return strings.HasPrefix(reason, otherExpiry)
}

// undeclaredFixedTTL returns why a run cannot be judged if the lock has a TTL of its own, or "".
// Every bound of the checks is derived from the TTL that was requested. A wrong unit is still a bug.
func undeclaredFixedTTL(h *history.History, results []checker.Result) string {
	i := slices.IndexFunc(results, func(r checker.Result) bool { return r.Name == checks.TTL })
	if i < 0 || len(results[i].Violations) == 0 {
		return ""
	}
	for _, v := range results[i].Violations {
		tooShort := v.Kind == checker.TooShort && !h.Header.Has(impl.AbilityUntil) // with Until the holder knows the shorter lease, and is judged by it
		if v.Kind != checker.TooLong && !tooShort || !setsFirstExpiry(h.Events, v.Ops[0]) {
			continue
		}
		asked, got := h.Header.TTL, time.Duration(h.Events[v.Ops[0]].Server.PTTL)*time.Millisecond
		own := got.Round(time.Second)
		rounded, wrongUnit := (own-asked).Abs() < time.Second, (own-1000*asked).Abs() <= time.Second
		if own <= 0 || own > impl.MostTTL || (got-own).Abs() > own/100 || rounded || wrongUnit {
			continue
		}
		return fmt.Sprintf(otherExpiry+" %v, although its TTL is %v. Pass the TTL on to the lock. If it has none to set, or "+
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
