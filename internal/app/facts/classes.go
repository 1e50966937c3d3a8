package facts

import (
	"maps"
	"slices"

	"github.com/holdfast-io/holdfast/core/lists"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// One request may use a lock, the lock's further keys, and data. Only this file decides which is which:
//
//	EVAL     lock fence     lock: ClassLock   fence: ClassAuxiliary, because only an attempt changes it
//	GET      total          total: ClassData
//	EVAL     lock total     lock: ClassLock   total: ClassData, because a request without a lock uses it too

// Class is what the object of a [Use] is to the program.
type Class int

// The classes.
const (
	ClassAuxiliary Class = iota // belongs to a lock, as a fencing counter or a signal for waiters does
	ClassLock
	ClassBroker // belongs to a queue library, and rightly differs when a job is delivered again
	ClassData
)

// IsData reports whether a use concerns the application's own data.
func (u Use) IsData() bool { return u.Class == ClassData }

// UsesData reports whether an event is more than the use of a lock. A request may do both.
func (f *Facts) UsesData(event int) bool {
	return !f.TouchesLock(event) || slices.ContainsFunc(f.UsesOf(event), Use.IsData)
}

// WritesData reports whether a request may change anything but a lock and its auxiliary keys.
func (f *Facts) WritesData(event int) bool {
	writes := func(u Use) bool { return u.IsData() && u.MayWrite() }
	return f.Events[event].Works() && (!f.TouchesLock(event) || slices.ContainsFunc(f.UsesOf(event), writes))
}

// classify sets the class of a use. A script names its keys even if it only reads them, or finds that its lock is
// gone. So where a script with a lock is not seen to change a key, the lock shows what it has done.
func (f *Facts) classify(u *Use) {
	switch {
	case !f.TouchesLock(u.Event):
		u.Class = ClassData
		if f.IsBrokerTraffic(u.Event) || f.IsBrokersOwn(u.Event) {
			u.Class = ClassBroker
		}
		return
	case f.isLock(u):
		u.Class = ClassLock
		return
	}
	u.Class = f.Profile.Classes[u.Key.Pattern]
	switch {
	case !u.Verb.Has(trace.Script) || u.changesKey():
	case f.asksForLock(u.Event):
		u.Reads, u.Writes, u.Commit = !u.Writes, false, -1
		u.Futile = !u.Reads
	case !f.IsLocked(u.Event) || u.Commit < 0:
		u.Writes, u.Futile, u.Commit = false, true, -1
	}
}

// isLock reports whether the object of a use has the lock that its request touches. A statement of a holder that
// changes other tables does not count as touching its claim; see [Facts.addClaimRequest].
func (f *Facts) isLock(u *Use) bool {
	if u.Access == nil {
		return true
	}
	isKey := f.lockKeys[u.Location] && !f.Profile.isDataField(u.Access)
	return isKey || f.LockAt(u.Event).Pattern == memberKey(u.Key, "").Pattern
}

// asksForLock reports whether a request with a lock is an attempt to get it, and not the request of a holder.
func (f *Facts) asksForLock(event int) bool {
	isAlike := func(h *Hold) bool { return f.SameShape(event, h.Acquire) }
	return !f.HasAcquired(f.Events[event].Worker, event) || f.AnyHold(isAlike)
}

// KeysOfIdleLocks returns the names of the further keys that the acquire of a [RoleIdle] key uses, such as a fencing
// counter. That key may be a lock whose holders seldom find work, and a lost reply then raises its counter once more.
// A key that other requests use too, or that the user has named, is data.
func (f *Facts) KeysOfIdleLocks() map[string]bool {
	acquires := map[trace.Hash]bool{}
	for _, h := range f.OtherHolds() {
		if f.Profile.Others[h.Key.Pattern].Role == RoleIdle {
			acquires[f.Events[h.Acquire].Shape] = true
		}
	}
	keys, isData := map[string]bool{}, matcherOf(f.Profile.DataKeys)
	isUsedApart := func(u Use) bool { return !acquires[f.Events[u.Event].Shape] }
	for name, uses := range lists.GroupBy(f.UsesOfKeys(), func(u Use) string { return u.Key.Name }) {
		keys[name] = !slices.ContainsFunc(uses, isUsedApart)
	}
	maps.DeleteFunc(keys, func(name string, _ bool) bool { return isData(name) })
	return keys
}

// trait is a set of things that the runs without faults do with a kind of key.
type trait int

const (
	declaredData  trait = 1 << iota // the user has named it
	usedByLibrary                   // a queue library uses it
	awaited                         // a worker that was refused a lock takes from it, as from a signal
	usedApart                       // a request without a lock uses it
	writtenApart                    // such a request writes it
	checked                         // the invariant reads such a request, or one that keeps it
	attempted                       // an attempt to get a lock writes it
	batched                         // a holder writes it with a later request about its lock
	kept                            // it then outlasts the lease
)

// class returns the class that a key has in a request with a lock. isClear is false if it may be either a result of the
// work, or something that the lock keeps for itself.
func (t trait) class() (_ Class, isClear bool) {
	switch {
	case t&declaredData != 0:
	case t&usedByLibrary != 0:
		return ClassBroker, true
	case t&awaited != 0, t&attempted != 0 && t&(writtenApart|checked) == 0:
		return ClassAuxiliary, true
	case t&(usedApart|checked) == 0:
		return ClassAuxiliary, t&kept == 0
	}
	return ClassData, true
}

// learnClasses sets [Profile.Classes] and [Profile.Unclear]. What outlasts the lease is data if the holders also send
// certain data with their lock, as a journal goes with a balance.
func (p *Profile) learnClasses(runs []*trace.Trace) {
	traits, names := map[string]trait{}, map[string]string{}
	for _, t := range runs {
		findStoredLocks(t, p).addTraits(traits, names)
	}
	batchesData := false
	p.Classes, p.Unclear = map[string]Class{}, nil
	for pattern, t := range traits {
		p.Classes[pattern], _ = t.class()
		batchesData = batchesData || (p.Classes[pattern] == ClassData && t&(batched|attempted) == batched)
	}
	for _, pattern := range slices.Sorted(maps.Keys(traits)) {
		switch _, isClear := traits[pattern].class(); {
		case isClear:
		case batchesData:
			p.Classes[pattern] = ClassData
		default:
			p.Unclear = append(p.Unclear, names[pattern])
		}
	}
}

// addTraits adds what a run does with each pattern, and the name of a key for reports.
func (f *Facts) addTraits(traits map[string]trait, names map[string]string) {
	isDeclared := matcherOf(f.Profile.DataKeys)
	hasLines := f.Any(func(e *trace.Event) bool { return e.Line != "" })
	wasRefused := map[int]bool{}
	for _, u := range f.UsesOfKeys() {
		e, pattern := &f.Events[u.Event], u.Key.Pattern
		add := func(t trait, holds bool) { traits[pattern] |= t * trait(count(holds)) }
		add(declaredData, isDeclared(u.Key.Name))
		switch {
		case u.Class == ClassLock:
			wasRefused[e.Worker] = f.IsRefused(u.Event)
		case !f.TouchesLock(u.Event):
			add(usedByLibrary, u.Class == ClassBroker)
			add(awaited, wasRefused[e.Worker] && e.Does(trace.Take))
			add(usedApart, true)
			add(writtenApart, u.Commit >= 0)
			add(checked, e.Checked)
		case f.IsBrokersOwn(u.Event), f.KeepsRunning(e.Worker) && hasLines && e.Line == "":
			add(usedByLibrary, true)
		case f.asksForLock(u.Event):
			add(attempted, u.MayWrite())
		case u.MayWrite():
			add(batched, true)
			if f.outlastsLease(u) {
				add(kept, true)
				add(checked, e.Checked && traits[pattern]&attempted == 0)
				names[pattern] = u.Key.Shown
			}
		}
	}
}

// outlastsLease reports whether a request leaves a key for longer than a lease. A later command of it may set the TTL.
func (f *Facts) outlastsLease(u Use) bool {
	for _, later := range f.UsesOf(u.Event) {
		if later.Location == u.Location {
			u = later
		}
	}
	return u.PTTL == trace.Persistent || u.Deadline() > u.At+f.Profile.Lease()
}
