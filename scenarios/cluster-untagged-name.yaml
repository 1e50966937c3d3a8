# yaml-language-server: $schema=scenario.schema.json
# Other scenarios call the lock {orders} in a Redis Cluster, so that all its keys share a
# slot. Here its name has no hash tag. Unless the lock adds one, a script or transaction
# that uses two of its keys is refused with CROSSSLOT.
name: cluster-untagged-name
about: A lock whose name has no hash tag runs in a Redis Cluster, without faults; its scripts must not use keys in different slots.
source: https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/
topology: cluster
clients: 2
locks: [basic, reentrant, watchdog]
workload: {locks: [orders], hold: 0.1ttl}
length: 0.6ttl
expect:
  default: {exclusion: pass, updates: pass, linearizability: pass, lease: pass, orphans: pass, liveness: pass}
  # Their acquire scripts also increment a counter.
  basic+fence: {exclusion: unknown, updates: unknown, fencing: unknown, linearizability: unknown, lease: unknown, liveness: no-grant, coverage: unknown}
  reentrant+fence: {exclusion: unknown, updates: unknown, fencing: unknown, linearizability: unknown, lease: unknown, liveness: no-grant, coverage: unknown}
  watchdog+fence: {exclusion: unknown, updates: unknown, fencing: unknown, linearizability: unknown, lease: unknown, liveness: no-grant, coverage: unknown}
coverage: {contention: true}
