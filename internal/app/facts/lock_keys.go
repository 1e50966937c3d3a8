package facts

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// lockKeys returns the keys that are declared or set like locks, apart from those that are declared to be data.
func lockKeys(t *trace.Trace, p *Profile) (keys map[trace.Location]bool) {
	if len(p.Declared) > 0 {
		keys = declaredKeys(t, p.Declared)
	} else {
		keys = inferredKeys(t, p)
	}
	if len(p.DataKeys) > 0 {
		isData := declaredKeys(t, p.DataKeys)
		maps.DeleteFunc(keys, func(l trace.Location, _ bool) bool { return isData[l] })
	}
	return keys
}

// inferredKeys returns the keys that are set like locks. A key qualifies if a worker creates it with NX, creates
// it with a TTL in a script, or creates it as [mayBeAcquire] describes and later deletes it. So does a key with the
// pattern of a known lock.
func inferredKeys(t *trace.Trace, p *Profile) map[trace.Location]bool {
	keys := map[trace.Location]bool{}
	exists := map[trace.Location]bool{}
	creator := map[trace.Location]int{}
	for i := range t.Accesses {
		a := &t.Accesses[i]
		created := !exists[a.Location] && a.Exists()
		removed := exists[a.Location] && !a.Exists()
		exists[a.Location] = a.Exists()
		if !a.ByWorker() || keys[a.Location] {
			continue
		}
		worker := t.Events[a.Event].Worker
		isLeasedByScript := a.Verb.Has(trace.Script) && a.PTTL > 0 && len(a.Tokens) > 0
		switch {
		case created && (a.Exclusive || isLeasedByScript || p.resemblesLock(a)):
			keys[a.Location] = true
		case created && mayBeAcquire(t, i):
			creator[a.Location] = worker
		case removed && creator[a.Location] == worker:
			keys[a.Location] = true
		}
	}
	addScriptedLocks(t, keys)
	return keys
}

// resemblesLock reports whether an access creates a key with the pattern of a known lock, in a way in which that
// lock is acquired. The names of a lock and of its data may differ only in an ID.
func (p *Profile) resemblesLock(a *trace.Access) bool {
	return p.isLockAt(a.Location) && (a.Verb.Has(trace.Script) || !p.Locks[a.Key.Pattern].Conditional)
}

// isLockAt reports whether a key has the pattern of a known lock, on a server of that lock. A cache
// on another server may use the same names.
func (p *Profile) isLockAt(l trace.Location) bool {
	lock, known := p.Locks[l.Key.Pattern]
	return known && (lock.Servers == nil || slices.Contains(lock.Servers, l.Server))
}

// declaredKeys returns the keys that match any of the user's patterns, in which * stands for any
// text and ? for one character.
func declaredKeys(t *trace.Trace, patterns []string) map[trace.Location]bool {
	wildcards := strings.NewReplacer(`\*`, ".*", `\?`, ".")
	var expressions []string
	for _, pattern := range patterns {
		expressions = append(expressions, wildcards.Replace(regexp.QuoteMeta(strings.ToValidUTF8(pattern, "?"))))
	}
	declared := regexp.MustCompile("(?s)^(?:" + strings.Join(expressions, "|") + ")$")
	keys := map[trace.Location]bool{}
	for _, a := range t.Accesses {
		keys[a.Location] = declared.MatchString(a.Key.Name)
	}
	return keys
}

// addScriptedLocks adds the keys that behave as locks, although a script creates them without a TTL. Queues create
// such keys too, so the worker that has created the key must delete it: after the same script has failed for another
// worker, or before a deadline that it has stored. If the key has a time, a rival may remove it first, so it is enough
// that the worker comes back with its token after the refusal.
func addScriptedLocks(t *trace.Trace, keys map[trace.Location]bool) {
	exists := map[trace.Location]bool{}
	grants := map[trace.Location]*trace.Event{}
	contested := map[trace.Location]*trace.Event{}
	deadlines := map[trace.Location]time.Duration{}
	refused := map[trace.Location]bool{}
	for i := range t.Accesses {
		a := &t.Accesses[i]
		key := a.Location
		created := !exists[key] && a.Exists()
		exists[key] = a.Exists()
		if !a.ByWorker() {
			continue
		}
		e, grant := &t.Events[a.Event], grants[key]
		mayGrant := e.Got(trace.OK|trace.True) || (len(e.Objects) == 1 && a.Time != 0)
		storesToken := a.Verb.Has(trace.Script) && len(a.Tokens) > 0
		if holder := contested[key]; holder != nil && returnsWithToken(e, holder) {
			keys[key] = true
		}
		switch {
		case created && storesToken && mayGrant:
			grants[key] = e
			refused[key], deadlines[key] = false, t.TimeOf(trace.Value{Time: a.Time})
		case grant == nil:
		case !a.Exists():
			hasDeadline := a.At < deadlines[key] && len(grant.Objects) == 1 && grant.Got(trace.OK|trace.True)
			if (refused[key] || hasDeadline) && e.Worker == grant.Worker {
				keys[key] = true
			}
			grants[key] = nil
		case e.Worker != grant.Worker && e.Got(trace.False) && e.Shape == grant.Shape:
			refused[key] = true
			if hasTime := deadlines[key] > grant.At-stampPrecision; hasTime && len(grant.Objects) == 1 {
				contested[key] = grant
			}
		}
	}
}

// mayBeAcquire reports whether an access creates its key as locks are created: as a string, with a TTL that follows at
// once, or with a time right after its worker has found the key missing.
func mayBeAcquire(t *trace.Trace, access int) bool {
	const reach = 16 // accesses of other workers may lie in between
	a := &t.Accesses[access]
	if a.Verb.Has(trace.Set | trace.Increment) {
		return true
	}
	if a.Verb.Has(trace.Script) { // a script that releases a lock may leave a signal for the waiters in another key
		return a.PTTL > 0 && len(t.Events[a.Event].Objects) == 1
	}
	around := t.Accesses[max(access-reach, 0):min(access+reach, len(t.Accesses))]
	return slices.ContainsFunc(around, func(other trace.Access) bool {
		isOwn := other.ByWorker() && t.Events[other.Event].Worker == t.Events[a.Event].Worker
		isNear := other.Location == a.Location && (other.At-a.At).Abs() <= trace.ReplyTime
		findsFree := other.Verb.Has(trace.Read) && !other.Exists() && a.Time != 0
		return isOwn && isNear && (findsFree || other.PTTL > 0)
	})
}

// returnsWithToken reports whether a request is another operation with the token of a grant, as a release is.
func returnsWithToken(e, grant *trace.Event) bool {
	isGrantsToken := func(token trace.Hash) bool { return slices.Contains(grant.Tokens, token) }
	return e.Shape != grant.Shape && slices.ContainsFunc(e.Tokens, isGrantsToken)
}
