//go:build small

package harness

import "github.com/holdfast-io/holdfast/core/cluster"

// sessionLimits is empty, because the small build omits the clients of etcd and ZooKeeper.
var sessionLimits map[cluster.Topology]sessionLimit
