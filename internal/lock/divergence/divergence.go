// Package divergence finds and describes the first difference between two runs with the same seed.
package divergence

import (
	"cmp"
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/core/history"
)

// First returns the index of the first event in which two runs differ, or -1.
func First(a, b []history.Event) int {
	for i := range min(len(a), len(b)) {
		if !isEqual(a[i], b[i]) {
			return i
		}
	}
	if len(a) != len(b) {
		return min(len(a), len(b))
	}
	return -1
}

// isEqual compares two events as a history stores them. Most are commands, which need no encoding.
func isEqual(x, y history.Event) bool {
	isSameCommand := x.Server != nil && y.Server != nil && x.T == y.T && *x.Server == *y.Server
	return isSameCommand || x.String() == y.String()
}

// Describe returns a sentence about the first difference between two runs, or "" if there is none.
func Describe(a, b []history.Event) string {
	i := First(a, b)
	switch {
	case i < 0:
		return ""
	case i == min(len(a), len(b)):
		return fmt.Sprintf("One run ends after %d events, and the other goes on.", i)
	}
	x, y := a[i], b[i]
	at, other := time.Duration(x.T), time.Duration(y.T)
	switch {
	case differInKeyOnly(x, y):
		return fmt.Sprintf("A key is named %s in one run and %s in the other. "+
			"Draw that part of its name from crypto/rand.Reader, which is seeded.", x.Server.Key, y.Server.Key)
	case at != other:
		return fmt.Sprintf("The runs agree until %s at %v in one, and %s at %v in the other. "+
			"If the lock draws a delay from math/rand/v2, use math/rand, which is seeded.", name(x), at, name(y), other)
	case name(x) != name(y):
		return fmt.Sprintf("At %v, one run goes on with %s and the other with %s.", at, name(x), name(y))
	}
	return fmt.Sprintf("At %v, %s has different results.", at, name(x))
}

func differInKeyOnly(x, y history.Event) bool {
	if x.Server == nil || y.Server == nil {
		return false
	}
	renamed := *y.Server
	renamed.Key = x.Server.Key
	return x.T == y.T && renamed == *x.Server
}

func name(e history.Event) string {
	switch {
	case e.Server != nil:
		return fmt.Sprintf("%s's %s on %s", cmp.Or(e.Server.Client, "a key"), e.Server.Cmd, e.Server.Node)
	case e.Op != nil:
		return fmt.Sprintf("%s's %s (%s)", e.Op.Client, e.Op.F, e.Op.Type)
	case e.Resource != nil:
		return fmt.Sprintf("%s's %s", e.Resource.Client, e.Resource.F)
	case e.Request != nil:
		return fmt.Sprintf("%s's %s on %s", e.Request.Client, e.Request.Name, e.Request.Node)
	case e.Entry != nil:
		return "a change of " + cmp.Or(e.Entry.Key, "the store")
	}
	return "a fault"
}
