// Package small tells a program that was built with -tags small from a whole one. A
// small one builds in half the time: it has the simulator, Redis servers as processes,
// and holdfast's own locks, and neither containers, nor SQLite and PostgreSQL, nor the
// locks of other people.
package small

import "errors"

// Err is the answer to whoever asks a small program for what it has not.
var Err = errors.New("this program was built with -tags small, which leaves that out: build it without the tag")
