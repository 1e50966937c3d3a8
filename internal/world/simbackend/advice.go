package simbackend

import (
	"fmt"
	"regexp"

	"github.com/holdfast-io/holdfast/core/cluster"
)

var discoveryWords = regexp.MustCompile(`(?i)sentinel|master|cluster`)

// AboutDiscovery reports whether an error reads like that of a client that looks for a Sentinel or
// a Redis Cluster.
func AboutDiscovery(text string) bool { return discoveryWords.MatchString(text) }

// TopologyAdvice returns what to do about a client that finds no primary in a topology.
func TopologyAdvice(t cluster.Topology) string {
	switch t {
	case cluster.Sentinel:
		return fmt.Sprintf("The sentinels know the primary as %q: read the name from HOLDFAST_SENTINEL_MASTER in an adapter "+
			"whose file has topology: sentinel, or from Node.Discovery in Go", cluster.MasterName)
	case cluster.RedisCluster:
		return "The nodes are a Redis Cluster: connect to the given addresses with a cluster client"
	case cluster.Etcd:
		return "The nodes are etcd servers: for a lock on Redis, remove store from the lock file"
	case cluster.ZooKeeper:
		return "The nodes are ZooKeeper servers: for a lock on Redis, remove store from the lock file"
	}
	return "The nodes are plain Redis servers. If the client looks for a Sentinel or a Redis Cluster, " +
		"add topology: sentinel or topology: cluster to the lock file, or set Config.Topology. " +
		"For a lock on etcd, ZooKeeper or PostgreSQL, add store to the lock file, or set Config.Store"
}

// NeverReached begins the reason why a run is not judged if its lock has not got as far as a key.
const NeverReached = "every acquire failed before it used a key"
