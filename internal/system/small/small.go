// Package small reports whether the program was built with -tags small. Such a build takes half the
// time. It has the simulator, Redis servers as processes and the built-in locks, but omits containers,
// SQLite, PostgreSQL and third-party locks.
package small

import "errors"

// Err is the error for a feature that a small build omits.
var Err = errors.New("this program was built with -tags small, which leaves that out: build it without the tag")
