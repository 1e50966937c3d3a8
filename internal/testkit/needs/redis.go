package needs

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// redisVersions are the system's server, and the directories into which
// scripts/install-test-tools.sh puts others.
var redisVersions = []string{"redis-server", "redis-6.2.5", "redis-8.8.0", "valkey-9.1.0"}

// EachRedis runs a subtest for each supported version of Redis and Valkey, with the path of its server.
func EachRedis(t *testing.T, test func(t *testing.T, server string)) {
	t.Helper()
	for _, version := range redisVersions {
		t.Run(version, func(t *testing.T) {
			server, err := redisServer(version)
			Met(t, err)
			test(t, server)
		})
	}
}

func redisServer(version string) (string, error) {
	if path, err := exec.LookPath(version); err == nil {
		return path, nil
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(cache, "holdfast", "servers", version)
	for _, name := range []string{"redis-server", "valkey-server"} {
		if path, err := exec.LookPath(filepath.Join(dir, name)); err == nil {
			return path, nil
		}
	}
	return "", fmt.Errorf("there is no server in %s: scripts/install-test-tools.sh", dir)
}
