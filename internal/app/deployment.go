package app

import (
	"cmp"
	"net"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/servers/simbackend"
)

// Deployment is the Redis that an application runs against. The zero value is one node of the
// built-in model.
type Deployment struct {
	Topology cluster.Topology `json:",omitempty"`
	// Server is a redis-server or valkey-server that replaces the model. If it is empty, the
	// topologies that the model lacks use the one in the search path.
	Server string `json:",omitempty"`
	// Redis has the addresses of further servers of the built-in model, from [ParseRedis].
	Redis []string `json:",omitempty"`
}

// The environment variables that lead a program to Sentinel or Redis Cluster.
const (
	sentinelsVariable = "REDIS_SENTINELS"
	masterVariable    = "REDIS_SENTINEL_MASTER"
	nodesVariable     = "REDIS_CLUSTER_NODES"
)

// The usual ports of a sentinel, and of the first node of a cluster on one machine.
const sentinelPort, clusterPort = "26379", "7000"

// elects reports whether the servers choose a new primary themselves.
func (d Deployment) elects() bool {
	return d.Topology == cluster.Sentinel || d.Topology == cluster.RedisCluster
}

func (d Deployment) usesServers() bool { return d.Server != "" || d.elects() }

// mayStop reports whether a server gets outages: it is a single node of the model, beside others.
func (d Deployment) mayStop(server string) bool {
	topology, _ := d.layout(NoFault)
	return server != "" || len(d.Redis) > 0 && topology == cluster.Single && !d.usesServers()
}

// layout returns the topology and the number of nodes for a run with a fault.
func (d Deployment) layout(f Fault) (cluster.Topology, int) {
	switch {
	case d.Topology == cluster.Sentinel:
		return d.Topology, 3
	case d.Topology == cluster.RedisCluster:
		return d.Topology, 6
	case d.Topology == cluster.Replicated, f == Failover:
		return cluster.Replicated, 2
	}
	return cluster.Single, 1
}

// topologyName returns the name of a topology in reports.
func topologyName(t cluster.Topology) string { return string(cmp.Or(t, cluster.Single)) }

// Environment returns the variables that lead a program to the sentinels or the cluster's nodes.
func (d Deployment) Environment() []string {
	list := func(n int, address func(int) string) string {
		all := make([]string, n)
		for i := range all {
			all[i] = address(i)
		}
		return strings.Join(all, ",")
	}
	switch t, nodes := d.layout(NoFault); t {
	case cluster.Sentinel:
		return []string{sentinelsVariable + "=" + list(t.Witnesses(), simbackend.SentinelAddress), masterVariable + "=" + cluster.MasterName}
	case cluster.RedisCluster:
		return []string{nodesVariable + "=" + list(nodes, simbackend.NodeAddress)}
	}
	return nil
}

// announced translates an address at which a program expects a sentinel or a cluster node into
// the one that this server announces. Other addresses are returned unchanged.
func (d Deployment) announced(address string) string {
	host, port, _ := net.SplitHostPort(address)
	local, same := net.ParseIP(host).IsLoopback(), net.JoinHostPort(cluster.SimHost, port)
	switch {
	case d.Topology == cluster.RedisCluster && local && port == clusterPort:
		return simbackend.NodeAddress(0)
	case d.Topology == cluster.RedisCluster && local:
		return same
	}
	for i := range d.Topology.Witnesses() {
		if same == simbackend.SentinelAddress(i) {
			return same
		}
	}
	return address
}

// directions explains to the author of a program where its Redis is.
func (d Deployment) directions() string {
	switch d.Topology {
	case cluster.Sentinel:
		return "the sentinels are at " + sentinelsVariable + " or at port " + sentinelPort + ", and the master's name is " +
			cluster.MasterName + ", as in " + masterVariable
	case cluster.RedisCluster:
		return "the cluster's nodes are at " + nodesVariable + ", and every client, also of the setup and the check, must follow redirects"
	}
	if len(d.Redis) > 0 {
		return "Redis is at REDIS_URL and at " + strings.Join(d.Redis, ", ")
	}
	return "Redis is at REDIS_URL, or on one host at port 6379"
}

// withDirections adds them to a failure that a client for the wrong deployment would cause.
func (d Deployment) withDirections(failure string) string {
	if !d.elects() {
		return failure
	}
	return failure + " (" + d.directions() + ")"
}

// adviceFor returns what to do about a connection that was refused.
func (d Deployment) adviceFor(address string) string {
	_, port, err := net.SplitHostPort(address)
	switch {
	case err != nil:
		return "Unix sockets are not supported: connect by TCP, and name a database with --real; " + d.directions()
	case port == sentinelPort && d.Topology != cluster.Sentinel:
		return "If that is a sentinel, use --topology sentinel"
	case port == clusterPort && d.Topology != cluster.RedisCluster:
		return "If that is a node of a Redis Cluster, use --topology cluster"
	case looksLikeRedis(port):
		return "If that is a further Redis server, simulate it with --redis " + address + "; " + d.directions()
	case port == "443":
		return "TLS is not supported: point the program to a test server with plain HTTP, and name that with --real"
	}
	return "If that is a PostgreSQL, MySQL or HTTP server for tests, name it with --real; " + d.directions()
}

// looksLikeRedis reports whether a port is near Redis's own, or is in a Redis URL of the environment.
func looksLikeRedis(port string) bool {
	n, _ := strconv.Atoi(port)
	return n >= 6379 && n < 6400 || slices.ContainsFunc(os.Environ(), func(entry string) bool {
		_, value, _ := strings.Cut(entry, "=")
		u, err := url.Parse(value)
		return err == nil && strings.HasPrefix(u.Scheme, "redis") && u.Port() == port
	})
}
