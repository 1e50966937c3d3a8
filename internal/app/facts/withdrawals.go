package facts

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A rival may change a lock while it is refused. It joins the holders, finds that there are too many, and withdraws:
//
//	w1  SADD lock t1; SCARD lock -> 1                                                works  SREM lock t1
//	w2                                 SADD lock t2; SCARD lock -> 2  SREM lock t2
//
// A further holder of a semaphore does something else before it leaves, or takes some time.

// withdrawnRequests returns the requests of the attempts that their workers have withdrawn.
func withdrawnRequests(t *trace.Trace) map[int]bool {
	if !slices.ContainsFunc(t.Accesses, func(a trace.Access) bool { return len(a.Tokens) > 1 }) {
		return nil // the watcher asks often, and most programs have no key with several tokens
	}
	type member struct {
		key    trace.Location
		worker int
	}
	withdrawn, joins, joinedKeys := map[int]bool{}, map[member]Use{}, map[int][]string{}
	for _, u := range usesOfKeys(t) {
		m, before := member{u.Location, t.Events[u.Event].Worker}, len(u.before.Tokens)
		join, hasJoined := joins[m]
		switch {
		case before > 0 && len(u.Tokens) > before:
			joins[m], joinedKeys[u.Event] = u, append(joinedKeys[u.Event], u.Key.Name)
		case !hasJoined:
		case u.usesOtherField(join) || !followsAtOnce(t, join.Event, u.Event, joinedKeys[join.Event]):
			delete(joins, m)
		case len(without(without(join.Tokens, join.before.Tokens), u.Tokens)) > 0:
			withdrawn[join.Event] = true
			for i := range t.After(join.Event).UpTo(u.Event + 1) {
				withdrawn[i] = true
			}
			delete(joins, m)
		}
	}
	return withdrawn
}

// usesOtherField reports whether a use names a field of a hash that another use does not.
func (u Use) usesOtherField(other Use) bool {
	isOther := func(field trace.Hash) bool { return !slices.Contains(other.namedFields(), field) }
	return slices.ContainsFunc(u.namedFields(), isOther)
}

// followsAtOnce reports whether a worker goes from one request to a later one without a delay of its own, and meanwhile
// uses only some keys.
func followsAtOnce(t *trace.Trace, first, later int, keys []string) bool {
	from, to := t.Events[first].At, t.Events[later].At
	if to-from-t.DelayOf(t.Events[first].Worker, trace.Delayed, from, to) > trace.NoticeableDelay {
		return false
	}
	isOther := func(name string) bool { return !slices.Contains(keys, name) }
	return !t.After(first).UpTo(later + 1).Any(func(e *trace.Event) bool {
		return e.Kind != trace.Note && (e.Kind != trace.Redis || slices.ContainsFunc(e.Objects, isOther))
	})
}
