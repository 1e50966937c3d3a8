//go:build !small

package catalogue

import (
	"runtime/debug"
	"sync"
)

// The names of the libraries, with the versions that this program is built with.
var (
	etcdLibrary      = withVersion("etcd client", "go.etcd.io/etcd/client/v3")
	zkLibrary        = withVersion("go-zookeeper/zk", "github.com/go-zookeeper/zk")
	redsyncLibrary   = withVersion("go-redsync/redsync", "github.com/go-redsync/redsync/v4")
	redislockLibrary = withVersion("bsm/redislock", "github.com/bsm/redislock")
	rueidisLibrary   = withVersion("rueidis", "github.com/redis/rueidis")
)

var buildInfo = sync.OnceValues(debug.ReadBuildInfo)

// withVersion appends the version of a module to a name, if the program records it.
func withVersion(name, module string) string {
	info, ok := buildInfo()
	if !ok {
		return name
	}
	for _, m := range info.Deps {
		if m.Path != module {
			continue
		}
		if m.Replace != nil {
			m = m.Replace
		}
		return name + " " + m.Version
	}
	return name
}
