package facts

import (
	"slices"
	"strings"
	"sync"

	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/core/lists"
)

// This file decides which lock a key belongs to, in a run with several.

// IsOf reports whether a key belongs to a lock. A key may belong to several.
func (f *Facts) IsOf(key, lock string) bool {
	return len(f.Locks) < 2 || slices.Contains(f.keyLocks[key], lock)
}

// isShared reports whether a key serves several locks. Its tokens do not tell who holds which of them.
func (f *Facts) isShared(key string) bool { return len(f.keyLocks[key]) > 1 }

func (f *Facts) hasSharedOwners() bool {
	return len(f.Locks) > 1 && slices.ContainsFunc(f.History.Events, func(e history.Event) bool {
		return e.Server != nil && e.Server.Owner != "" && f.isShared(e.Server.Key)
	})
}

// findKeyLocks gives each key to the locks that it names. Any other key belongs to the locks that need it.
func (f *Facts) findKeyLocks() {
	if len(f.Locks) < 2 {
		return
	}
	f.keyLocks = map[string][]string{}
	needed := sync.OnceValue(f.neededKeys)
	for i, e := range f.History.Events {
		if e.Server == nil || len(f.keyLocks[e.Server.Key]) > 0 {
			continue
		}
		key := e.Server.Key
		locks := f.namedLocks(key)
		if len(locks) == 0 {
			locks = needed()[key]
		}
		if len(locks) == 0 { // such as a key for one acquisition
			for _, a := range f.Acquiring(e.Server.Client, i) {
				locks = lists.AppendNew(locks, a.Lock)
			}
		}
		f.keyLocks[key] = locks
	}
}

// namedLocks returns the locks whose names a key contains, but not as part of another name: lock:orders-eu belongs to
// orders-eu, and not to orders.
func (f *Facts) namedLocks(key string) []string {
	return slices.DeleteFunc(slices.Clone(f.Locks), func(lock string) bool {
		return !strings.Contains(key, lock) || slices.ContainsFunc(f.Locks, func(other string) bool {
			return len(other) > len(lock) && strings.Contains(other, lock) && strings.Contains(key, other)
		})
	})
}

// neededKeys maps each key to the locks that used it for every grant. One grant proves little, because the
// client may have renewed another lock meanwhile. An acquire without commands, as for a re-entry, does not count.
func (f *Facts) neededKeys() map[string][]string {
	needed, grants := map[string][]string{}, f.Grants()
	for _, lock := range f.Locks {
		uses, counted := map[string]int{}, 0
		for _, a := range grants[lock] {
			keys := map[string]bool{}
			for _, e := range f.History.Events[a.InvokeIndex:a.DoneIndex] {
				if s := e.Server; s != nil && s.Client == a.Client && !keys[s.Key] {
					keys[s.Key] = true
					uses[s.Key]++
				}
			}
			counted += min(1, len(keys))
		}
		for key, n := range uses {
			if n == counted {
				needed[key] = append(needed[key], lock)
			}
		}
	}
	return needed
}
