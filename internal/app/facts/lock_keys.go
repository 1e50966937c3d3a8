package facts

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// lockKeys returns the keys that are declared or set like locks, apart from those that are declared to be data.
func lockKeys(t *trace.Trace, p *Profile) (keys map[trace.Location]bool) {
	if len(p.Declared) > 0 {
		keys = declaredKeys(t, p.Declared)
		p.replaceFurtherKeys(keys)
	} else {
		keys = inferredKeys(t, p)
	}
	if len(p.DataKeys) > 0 {
		isData := declaredKeys(t, p.DataKeys)
		maps.DeleteFunc(keys, func(l trace.Location, _ bool) bool { return isData[l] })
	}
	return keys
}

// replaceFurtherKeys replaces each key of [Observed.With] by its lock, because a user may name any part of a lock.
func (p *Profile) replaceFurtherKeys(keys map[trace.Location]bool) {
	named := map[string]bool{}
	for l, isNamed := range keys {
		if lock := p.lockWith(l.Key); isNamed && lock != "" {
			keys[l], named[lock] = false, true
		}
	}
	for l := range keys {
		keys[l] = keys[l] || named[l.Key.Pattern]
	}
}

// inferredKeys returns the keys that are seen to keep rivals out. A marker, a quorum and a broken lock do not show
// that, so a key also qualifies if a worker creates it with NX, creates it with a TTL in a script, or creates it as
// [mayBeAcquire] describes and later deletes it. So does a key with the pattern of a known lock.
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
		_, isObserved := p.Observed[a.Key.Pattern]
		switch {
		case p.lockWith(a.Key) != "":
		case isObserved, created && (a.Exclusive || isLeasedByScript || p.resemblesLock(a)):
			keys[a.Location] = true
		case created && mayBeAcquire(t, i):
			creator[a.Location] = worker
		case removed && creator[a.Location] == worker:
			keys[a.Location] = true
		}
	}
	return keys
}

// lockWith returns the pattern of the observed lock of which a key is a further part, or "".
func (p *Profile) lockWith(key trace.Key) (pattern string) {
	for lock, observed := range p.Observed {
		if slices.Contains(observed.With, key.Pattern) {
			pattern = max(pattern, lock)
		}
	}
	return pattern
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
	keys, declared := map[trace.Location]bool{}, compilePatterns(patterns)
	for _, a := range t.Accesses {
		keys[a.Location] = declared.MatchString(a.Key.Name)
	}
	return keys
}

// declaredData returns a test for the names that the user has declared to be data. A trace has tables in upper case.
func (p *Profile) declaredData() func(name string) bool {
	declared := compilePatterns(p.DataKeys)
	return func(name string) bool {
		return declared.MatchString(name) || declared.MatchString(strings.ToLower(name))
	}
}

func compilePatterns(patterns []string) *regexp.Regexp {
	wildcards := strings.NewReplacer(`\*`, ".*", `\?`, ".")
	var expressions []string
	for _, pattern := range patterns {
		expressions = append(expressions, wildcards.Replace(regexp.QuoteMeta(strings.ToValidUTF8(pattern, "?"))))
	}
	return regexp.MustCompile("(?s)^(?:" + strings.Join(expressions, "|") + ")$")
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
