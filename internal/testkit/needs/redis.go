package needs

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// redisVersions are the system's server, and the directories into which
// scripts/install-test-tools.sh puts others.
var redisVersions = []string{"redis-server", "redis-6.2.5", NewestRedis, NewestValkey}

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

// The newest supported servers, for [Redis].
const (
	NewestRedis  = "redis-8.8.0"
	NewestValkey = "valkey-9.1.0"
)

// Redis returns the path of a server that scripts/install-test-tools.sh installs.
func Redis(t *testing.T, version string) string {
	t.Helper()
	server, err := redisServer(version)
	Met(t, err)
	return server
}

// SystemRedis returns the first redis-server in PATH that has a version, such as "7.0.15". A test of that version
// does not apply to a system that has only others.
func SystemRedis(t *testing.T, version string) string {
	t.Helper()
	Programs(t, "redis-server")
	for _, dir := range filepath.SplitList(os.Getenv("PATH")) {
		server := filepath.Join(dir, "redis-server")
		out, err := exec.Command(server, "--version").Output()
		if err == nil && bytes.Contains(out, []byte("v="+version+" ")) {
			return server
		}
	}
	NotApplicable(t, "no redis-server in PATH is Redis "+version)
	return ""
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
