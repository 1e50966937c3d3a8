package secret

import (
	"slices"
	"sync"
)

// remembered has the passwords that this process has given to code under test.
var remembered struct {
	sync.Mutex
	Redactor
}

// Remember makes [Redact] hide a password wherever it appears, for the life of the process. A lock's errors and
// panics are recorded in many places that do not know its servers.
func Remember(password string) {
	remembered.Lock()
	defer remembered.Unlock()
	if !slices.Contains(remembered.known, password) {
		remembered.learn(password)
	}
}

func rememberedSecrets() Redactor {
	remembered.Lock()
	defer remembered.Unlock()
	return remembered.Redactor
}
