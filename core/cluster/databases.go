package cluster

import (
	"fmt"
	"sync"
)

// KeyNames assigns the names under which keys appear in a history. The same name in two databases is two
// keys: the one used first keeps the plain name, and the other gets a suffix. The zero value is ready to
// use and safe for concurrent use.
type KeyNames struct {
	mu      sync.Mutex
	firstDB map[string]int // the database in which each name was first used
}

// Of returns the history's name for a key in a database.
func (k *KeyNames) Of(db int, name string) string {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.firstDB == nil {
		k.firstDB = map[string]int{}
	}
	home, known := k.firstDB[name]
	if !known {
		k.firstDB[name] = db
	}
	if !known || home == db {
		return name
	}
	return fmt.Sprintf("%s (database %d)", name, db)
}
