# yaml-language-server: $schema=scenario.schema.json
# A node that refuses a connection says so at once. These two say nothing, for twice
# as long as a free lock may go ungranted: a lock that waits for the answer of every
# node grants nothing, although three would do.
name: silent-minority
about: Two of five nodes fall silent for four TTLs, and the other three have to do.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: independent
clients: 2
locks: [redlock]
workload: {hold: 0.2ttl, think: 0.3ttl}
length: 5ttl
nemesis:
  - when: {at: 0.5ttl}
    partition: {groups: [[clients], [minority]]}
    for: 4ttl
expect:
  default: {exclusion: pass, updates: pass, linearizability: pass, liveness: pass}
  # Its nodes count fences each on its own; see redlock-fence.
  redlock+fence: {exclusion: pass, updates: pass, linearizability: any, liveness: pass, fencing: any}
coverage: {acquires-before: 1, acquires-during: 2, fault-overlaps-op: true}
