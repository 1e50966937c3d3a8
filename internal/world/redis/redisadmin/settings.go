package redisadmin

import (
	"context"
	"strconv"
	"time"
)

// NodeArguments returns the settings of every node that keeps data. The append-only file is never
// synced: Redis writes before it replies, and the kernel keeps what a killed process has written.
func NodeArguments(minReplicas, maxLag int) []string {
	args := []string{
		"--save", "", "--appendonly", "yes", "--appendfsync", "no", "--auto-aof-rewrite-percentage", "0",
		"--notify-keyspace-events", "KEA", "--client-output-buffer-limit", "pubsub", "0", "0", "0", // for the trace
		// After a diskless sync, a replica often receives nothing for a second.
		"--repl-diskless-sync", "no", "--repl-diskless-sync-delay", "0", "--repl-ping-replica-period", "1",
	}
	if minReplicas > 0 {
		args = append(args, "--min-replicas-to-write", strconv.Itoa(minReplicas), "--min-replicas-max-lag", strconv.Itoa(maxLag))
	}
	return args
}

// SyncEveryWrite makes a node sync its append-only file before each reply. With the settings of [NodeArguments], a
// WAITAOF would wait forever.
func SyncEveryWrite(ctx context.Context, c Conn) error {
	return c.Do(ctx, "CONFIG", "SET", "appendfsync", "always").Err()
}

const (
	// ClusterFile is where a cluster node keeps its identity and its view of the others.
	ClusterFile = "nodes.conf"
	// NodeTimeout is how long a cluster node may be silent before the others consider it failed.
	// An election ends about 1.2 s later. With less, a loaded machine would cause failovers.
	NodeTimeout = time.Second
	// FailoverTimeout is the sentinels' failover-timeout.
	FailoverTimeout = 2 * time.Second
)

// ClusterArguments returns the additional settings of a cluster node. A replica stands for election
// however old its data is; by default, a long lag would leave its slots unserved.
func ClusterArguments() []string {
	return []string{
		"--cluster-enabled", "yes", "--cluster-config-file", ClusterFile,
		"--cluster-node-timeout", strconv.FormatInt(NodeTimeout.Milliseconds(), 10), "--cluster-replica-validity-factor", "0",
		"--rdbcompression", "no", // the trace reads the keys that are migrated
	}
}

// DownAfter returns the down-after-milliseconds of the ith sentinel, counted from 0. It is short,
// because a lease must outlast an election, but longer than the ping period, which is a second by
// default. The values differ: sentinels that notice a failure together split the vote.
func DownAfter(i int, defaultPingPeriod bool) time.Duration {
	base := time.Second
	if defaultPingPeriod {
		base = 1500 * time.Millisecond
	}
	return base + time.Duration(i)*250*time.Millisecond
}
