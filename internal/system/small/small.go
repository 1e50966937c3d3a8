// Package small reports whether the program was built with -tags small. The tag halves the build of make demo and
// make test, and users never need it. Such a build has the simulator, Redis servers as processes and the built-in
// locks, but omits containers, SQLite, PostgreSQL and third-party locks.
package small

import "errors"

// Err is the error for a feature that a small build omits.
var Err = errors.New("the reduced build of make demo and make test leaves that out")
