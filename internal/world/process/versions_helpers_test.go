package process

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// onEveryVersion runs a test with each supported server.
func onEveryVersion(t *testing.T, test func(t *testing.T, on func(*Config))) {
	t.Helper()
	needs.EachRedis(t, func(t *testing.T, server string) { test(t, func(cfg *Config) { cfg.RedisServer = server }) })
}
