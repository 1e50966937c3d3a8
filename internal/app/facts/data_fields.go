package facts

import (
	"maps"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A hash may have a lock in some of its fields, and data in the others:
//
//	EVAL  order:7 t1               sets owner and until, which are the lock
//	HSET  order:7 state packed     writes data
//	HDEL  order:7 owner until      releases the lock

// Fields is a set of fields of a hash.
type Fields map[trace.Hash]bool

// includes reports whether an access is a plain command that names only fields of the set.
func (set Fields) includes(a *trace.Access) bool {
	return len(a.Fields) > 0 && !slices.ContainsFunc(a.Fields, func(field trace.Hash) bool { return !set[field] })
}

// namedFields returns the fields that a command or a script has named.
func (u Use) namedFields() []trace.Hash { return slices.Concat(u.Fields, u.ScriptFields) }

// learnDataFields returns, by the pattern of a hash, the fields that can be no part of a lock in its other fields. A
// lock needs a conditional change or a deadline. A hash that is ever changed as a whole is one thing.
func learnDataFields(runs []*trace.Trace) map[string]Fields {
	data := map[string]Fields{}
	hasLock, isWhole, named := map[string]bool{}, map[string]bool{}, map[string]Fields{}
	for _, t := range runs {
		for _, u := range usesOfKeys(t) {
			pattern, fields := u.Key.Pattern, u.namedFields()
			isWhole[pattern] = isWhole[pattern] || (u.changesKey() && len(fields) == 0)
			mayLock := u.changesKey() && (u.Verb.Has(trace.Script|trace.Claim) || storesDeadline(t, u))
			hasLock[pattern] = hasLock[pattern] || mayLock
			for _, field := range fields {
				if named[pattern] == nil {
					named[pattern] = Fields{}
				}
				wasData, isKnown := named[pattern][field]
				named[pattern][field] = !mayLock && (wasData || !isKnown)
			}
		}
	}
	for pattern, fields := range named {
		maps.DeleteFunc(fields, func(_ trace.Hash, isData bool) bool { return !isData })
		if hasLock[pattern] && !isWhole[pattern] && len(fields) > 0 {
			data[pattern] = fields
		}
	}
	return data
}

// isDataField reports whether an access uses only the data in a hash that also has a lock.
func (p *Profile) isDataField(a *trace.Access) bool {
	return p.Observed[a.Key.Pattern].Data.includes(a)
}
