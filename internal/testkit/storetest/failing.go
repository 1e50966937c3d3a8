package storetest

import (
	"strings"
	"sync/atomic"
	"testing"

	"github.com/alicebob/miniredis/v2"
	wire "github.com/alicebob/miniredis/v2/server"
)

// FailingRedis starts a Redis that executes after scripts and then closes the connection on every
// further one, like a server that dies during a run. It stops with the test.
func FailingRedis(t testing.TB, after int32) *miniredis.Miniredis {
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
