package impl

import (
	"slices"
	"strings"
)

// NamePlaceholder stands for the lock's name in [Spec.DeclaredKeys].
const NamePlaceholder = "$NAME"

// HasFixedKey reports whether the lock's key is the same for every name.
func (s Spec) HasFixedKey() bool {
	isFixed := func(key string) bool { return !strings.Contains(key, NamePlaceholder) }
	return s.IgnoresName || slices.ContainsFunc(s.DeclaredKeys, isFixed)
}

// DeclaredKeysOf returns the declared keys of the locks with the given names.
func (s Spec) DeclaredKeysOf(names ...string) []string {
	var keys []string
	for _, name := range names {
		for _, key := range s.DeclaredKeys {
			keys = append(keys, strings.ReplaceAll(key, NamePlaceholder, name))
		}
	}
	return keys
}

// Role is the purpose of a key.
type Role string

// The roles of keys.
const (
	RoleLock    Role = "lock"    // the holder: a token, a hash of owners, or a set of permits
	RoleReaders Role = "readers" // the number of readers
	RoleQueue   Role = "queue"   // the waiters, in order
	RoleFence   Role = "fence"   // the last fencing token
)

// Key is one key that a lock keeps on a node.
type Key struct {
	Name string
	Role Role
	Lock string // the lock's name
}

// Keys lists the keys that the lock stores under a name, starting with its main key.
func (s Spec) Keys(name string) []Key {
	keys := []Key{{Name: s.KeyPrefix + name, Role: RoleLock, Lock: s.Name}}
	for _, k := range s.Beside {
		keys = append(keys, Key{Name: k.Name + name, Role: k.Role, Lock: s.Name})
	}
	return keys
}
