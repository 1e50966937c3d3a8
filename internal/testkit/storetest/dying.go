package storetest

import (
	"strings"
	"sync/atomic"
	"testing"

	"github.com/alicebob/miniredis/v2"
	wire "github.com/alicebob/miniredis/v2/server"
)

// Dying starts a Redis that hangs up on every script after so many, as one that
// dies in the middle of a run. It ends with the test.
func Dying(t testing.TB, after int32) *miniredis.Miniredis {
	t.Helper()
	s := miniredis.RunT(t)
	var scripts atomic.Int32
	s.Server().SetPreHook(func(c *wire.Peer, cmd string, _ ...string) bool {
		switch {
		case cmd == "INFO":
			c.WriteBulk("redis_version:7.0.0\r\n")
			return true
		case strings.HasPrefix(cmd, "EVAL") && scripts.Add(1) > after:
			c.Close()
			return true
		}
		return false
	})
	return s
}
