package simulator

import (
	"maps"
	"runtime"
	"sync"

	"github.com/holdfast-io/holdfast/internal/lock/optional"
)

// methods records where a lock and its leases declare their methods. That is the only line of a call
// that sends no command.
type methods struct {
	mu       sync.Mutex
	declared map[string]runtime.Frame
}

// note looks up the methods of a lock or a lease that are not known yet.
func (m *methods) note(receiver any) {
	m.mu.Lock()
	defer m.mu.Unlock()
	optional.AddDeclarations(m.declared, receiver)
}

func (m *methods) all() map[string]runtime.Frame {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.declared)
}
