package facts

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"strings"

	"github.com/holdfast-io/holdfast/core/history"
)

// This file finds keys whose owner does not determine who holds the lock.

// takes reports whether a client's command replaced another client's token with its own.
func (s *Touch) takes() bool {
	return s.Client != "" && s.Sure && s.Before != "" && s.Owner != "" && OwnerOf(s.Before) != s.Client && OwnerOf(s.Owner) == s.Client &&
		!strings.Contains(s.Before+s.Owner, ",")
}

// findAuxiliaryKeys finds keys that every holder overwrites, beside a key of the same lock that
// is never overwritten and is absent while the lock is free:
//
//	1    c1's script sets lock:orders = c1#1, PX 10000, and info:orders = "host a"
//	2    c1 releases: lock:orders is deleted
//	3    c2's script sets lock:orders = c2#1, PX 10000, and info:orders = "host b"
//
// A mutex's queue of waiters is auxiliary too, and so is a key that has no expiry and survives
// releases, such as a fence written with SET. If the lock declares its keys, nothing is inferred:
// all other keys are auxiliary.
func (f *Facts) findAuxiliaryKeys() {
	k := f.Keys
	k.auxiliary = map[string]bool{}
	if declared := f.History.Header.Keys; len(declared) > 0 {
		for _, p := range k.Places {
			k.auxiliary[p.Key] = !slices.Contains(declared, p.Key)
		}
		k.misdeclared = len(k.Places) > 0 && !slices.ContainsFunc(k.Places, func(p Place) bool { return !k.auxiliary[p.Key] })
		return
	}
	private, markers, records := f.privateKeys(), f.markers(), f.records()
	counts := f.holdCounts()
	others, goes := k.permanentKeys(), map[string]bool{}
	for i := range k.Touches {
		s := &k.Touches[i]
		if private[s.Key] || markers[s.Key] || records[s.Key] || counts[s.Key] {
			k.auxiliary[s.Key] = true
			continue
		}
		several := k.several[s.Place]
		if s.takes() || several && f.History.Header.Kind == "" {
			others[s.Key] = true
		}
		if s.Sure && s.Before != "" && s.Owner == "" && !several {
			goes[s.Key] = true
		}
	}
	for key := range others {
		for own := range goes {
			both := func(lock string) bool { return f.IsOf(key, lock) && f.IsOf(own, lock) }
			if !others[own] && slices.ContainsFunc(f.Locks, both) {
				k.auxiliary[key] = true
			}
		}
	}
}

// privateKeys returns the keys of a single-node mutex that only one client ever owned, beside a
// key of the same lock that changed owners. A per-client key excludes nobody:
//
//	1    c2 is refused by lock:orders = c1#1, and leaves lock:orders:waits:9f3a = "1"
//	3    c2's script deletes that, and sets lock:orders = c2#2
func (f *Facts) privateKeys() map[string]bool {
	k, h := f.Keys, &f.History.Header
	if h.Kind != "" || h.Nodes > 1 || len(k.Places) <= len(f.Locks) {
		return nil
	}
	var alone, shared []string
	for _, p := range k.Places {
		first, changed := "", false
		for _, s := range k.ByPlace[p] {
			if who := OwnerOf(s.Owner); who != "" {
				first = cmp.Or(first, who)
				changed = changed || who != first
			}
		}
		switch {
		case k.several[p]:
		case changed && f.isOwnedAtAGrant(p):
			shared = append(shared, p.Key)
		case changed: // it only guards an attempt, and one client may have won every time
		case first != "":
			alone = append(alone, p.Key)
		}
	}
	keys := map[string]bool{}
	for _, lock := range f.Locks {
		if slices.ContainsFunc(shared, func(key string) bool { return f.IsOf(key, lock) }) {
			for _, key := range alone {
				keys[key] = keys[key] || f.IsOf(key, lock)
			}
		}
	}
	return keys
}

// isOwnedAtAGrant reports whether a key ever belongs to a client at the moment when its acquire succeeds.
func (f *Facts) isOwnedAtAGrant(p Place) bool {
	touches, owner := f.Keys.ByPlace[p], ""
	for i, e := range f.History.Events {
		for ; len(touches) > 0 && touches[0].Index <= i; touches = touches[1:] {
			owner = OwnerOf(touches[0].Owner)
		}
		if op := e.Op; op != nil && op.F == history.Acquire && op.Type == history.OK && op.Client == owner {
			return true
		}
	}
	return false
}

// markers are keys of a mutex that are made only once, with a value that another acquire put on
// another such key of the same lock. The key's name identifies the owner; its value is no token:
//
//	1    c1 joins the queue, and sets lock:orders:alive:9f3a = "1"
//	2    c2 joins the queue, and sets lock:orders:alive:77c0 = "1"
func (f *Facts) markers() map[string]bool {
	if f.History.Header.Kind != "" || len(f.Keys.Places) <= len(f.Locks)*max(1, f.History.Header.Nodes) {
		return nil
	}
	made, again := map[Place]*Touch{}, map[string]bool{}
	for i := range f.Keys.Touches {
		if s := &f.Keys.Touches[i]; s.Client != "" && s.Made() {
			again[s.Key] = again[s.Key] || made[s.Place] != nil
			made[s.Place] = s
		}
	}
	keys := map[string]bool{}
	for _, lock := range f.Locks {
		byValue := map[[2]string][]*Touch{}
		for p, s := range made {
			if id := [2]string{p.Node, s.Owner}; !again[p.Key] && f.IsOf(p.Key, lock) {
				byValue[id] = append(byValue[id], s)
			}
		}
		for _, same := range byValue {
			slices.SortFunc(same, func(a, b *Touch) int { return cmp.Compare(a.Index, b.Index) })
			if len(same) > 1 && f.ofTwoAcquires(same[0], same[len(same)-1]) {
				for _, s := range same {
					keys[s.Key] = true
				}
			}
		}
	}
	return keys
}

// holdCounts are keys that count the holds of a mutex beside the key with its token. The trace takes a first value
// of 1 for a token, which the next hold would seem to remove:
//
//	1    c1's script sets lock:orders = c1#1, and lock:orders:count = 1
//	2    its re-entry increments the count
func (f *Facts) holdCounts() map[string]bool {
	if f.History.Header.Kind != "" {
		return nil
	}
	keys := map[string]bool{}
	for _, p := range f.Keys.Places {
		steps := f.Keys.ByPlace[p]
		isCounted := slices.ContainsFunc(steps, func(s *Touch) bool { return s.Before != "" && s.Value != "" })
		if !isCounted {
			continue
		}
		made := steps[slices.IndexFunc(steps, func(s *Touch) bool { return s.Owner != "" })]
		_, since := SplitAt(f.Keys.ByClient[made.Client], made.T)
		together, _ := SplitAt(since, made.T+1)
		isToken := func(s *Touch) bool { return s.Key != p.Key && s.Made() }
		keys[p.Key] = keys[p.Key] || slices.ContainsFunc(together, isToken)
	}
	return keys
}

// records are keys that a granted acquire of a mutex wrote to outlast the lease, beside another
// one that ends with it:
//
//	1    c1's script sets lock:orders = c1#1, PX 10000, and lock:orders:last = c1#1, EX 3600
func (f *Facts) records() map[string]bool {
	if f.History.Header.Kind != "" || len(f.Keys.Places) <= len(f.Locks)*max(1, f.History.Header.Nodes) {
		return nil
	}
	ttl := f.History.Header.TTL.Milliseconds()
	keys, leases := map[string]bool{}, map[string]bool{}
	for _, a := range f.Acquisitions {
		if !a.Held() {
			continue
		}
		var lasting []string
		leased := false
		for _, s := range f.Keys.During(a) {
			switch {
			case !s.Wrote() || !f.IsOf(s.Key, a.Lock):
			case s.PTTL == -1 || s.PTTL >= 2*ttl:
				lasting = append(lasting, s.Key)
			case s.PTTL > ttl/2 && f.Keys.leftToken(s, a), s.PTTL > ttl/2 && !s.Made():
				leased, leases[s.Key] = true, true
			}
		}
		for _, key := range lasting {
			keys[key] = keys[key] || leased
		}
	}
	maps.DeleteFunc(keys, func(key string, _ bool) bool { return leases[key] }) // its expiry is set by a second command
	return keys
}

// ofTwoAcquires reports whether two commands cannot belong to one acquire.
func (f *Facts) ofTwoAcquires(first, last *Touch) bool {
	return first.Client != last.Client || slices.ContainsFunc(f.Acquisitions, func(a *Acquisition) bool {
		return a.Client == last.Client && first.Index < a.InvokeIndex && a.InvokeIndex < last.Index
	})
}

// permanentKeys returns the keys that never had an expiry and that no client deleted, provided
// that a client deleted some other key.
func (k *Keys) permanentKeys() map[string]bool {
	keys, released := map[string]bool{}, false
	for i := range k.Touches {
		if s := &k.Touches[i]; s.PTTL == -1 && s.Owner != "" && !k.several[s.Place] {
			keys[s.Key] = true
		}
	}
	for i := 0; i < len(k.Touches) && len(keys) > 0; i++ {
		s := &k.Touches[i]
		deleted := s.Client != "" && s.Before != "" && s.Owner == ""
		released = released || deleted
		if deleted || s.PTTL >= 0 {
			delete(keys, s.Key)
		}
	}
	if !released {
		clear(keys)
	}
	return keys
}

// minHandovers is how often a lock must change hands before its key counts as persistent.
const minHandovers = 3

// findPersistentKey finds a lock key that remains while the lock is free, so that its owner and
// TTL do not describe a lease. Such a key is never absent, and a client overwrites another's
// token only when nobody believes that it holds the lock:
//
//	1    c1's script finds no owner in the hash, and writes c1#1 and "until 11"
//	2    c1 releases: the owner is taken out; the hash keeps the last fence, for ever
//	3    c2's script finds no owner, and writes c2#1 and "until 13"
func (f *Facts) findPersistentKey() {
	held, good := f.Grants(), map[string][]int64{} // until when leases were both valid and believed
	for lock, all := range held {
		good[lock] = Latest(all, func(a *Acquisition) int64 { return min(a.BeliefEnd, a.LeaseEnd) })
	}
	turns := map[string]int{}
	for i := range f.Keys.Touches {
		s := &f.Keys.Touches[i]
		switch {
		case !f.Keys.homes[s.Key]:
		case s.Before != "" && s.Owner == "" && s.PTTL == -2:
			return // the key was removed
		case s.Before != "" && s.Owner == "":
			turns[s.Key]++ // the key remains without an owner
		case !s.takes():
		case slices.ContainsFunc(f.Locks, func(lock string) bool {
			n := sort.Search(len(held[lock]), func(i int) bool { return held[lock][i].Done >= s.T })
			return n > 0 && good[lock][n-1] > s.T && f.IsOf(s.Key, lock)
		}):
			return // overwritten while another client held the lock
		default:
			turns[s.Key]++
		}
	}
	for _, key := range slices.Sorted(maps.Keys(turns)) { // sorted for a deterministic choice
		if turns[key] >= minHandovers {
			f.Keys.Stays = key
			return
		}
	}
}
