//go:build !small

package harness

import (
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl/baselines/etcd"
	"github.com/holdfast-io/holdfast/impl/baselines/zookeeper"
)

var sessionLimits = map[cluster.Topology]sessionLimit{
	cluster.Etcd:      {etcd.Granted, etcd.Drift},
	cluster.ZooKeeper: {zookeeper.Granted, func(time.Duration) float64 { return zookeeper.Drift }},
}
