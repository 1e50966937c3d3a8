//go:build !small

package catalogue

import (
	"os"
	"strings"
	"testing"
)

func TestLibrariesHaveTheVersionsOfTheBuild(t *testing.T) {
	required, err := os.ReadFile("../../../go.mod")
	if err != nil {
		t.Fatal(err)
	}
	for name, module := range map[string]string{
		"etcd": "etcd/client/v3", "zookeeper": "go-zookeeper/zk", "redsync": "redsync/v4",
		"redislock": "bsm/redislock", "rueidislock": "redis/rueidis",
	} {
		_, rest, _ := strings.Cut(string(required), module+" ")
		version := strings.Fields(rest)[0]
		if lock, _ := Find(name); !strings.Contains(lock.About, " "+version) {
			t.Errorf("%s is described as %q, but go.mod has %s", name, lock.About, version)
		}
	}
}
