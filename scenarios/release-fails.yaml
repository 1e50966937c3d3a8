# yaml-language-server: $schema=scenario.schema.json
# One release gets an error reply, and the key expires later. Times in TTLs:
#   0.0  c1 acquires, works until 0.4
#   0.4  the server answers c1's release with BUSY; the key stays
#   1.0  the key expires, and c2 holds the lock for most of the time from here on
#   1.6  about now c1 comes back and acquires again
# A lock that clears its local hold count only after a successful release still counts
# one hold. Every later acquire of c1 then succeeds without asking Redis, while c2 holds
# the lock. count-in-client-only does that, as does the design that reentrant copies;
# reentrant itself clears the count first, and passes. Only the simulator can prove that no
# command was sent, so the result of the lease check depends on the world.
name: release-fails
about: One release fails, and its client acquires the lock again after the key has expired.
source: https://redis.io/docs/latest/develop/programmability/#maximum-execution-time
topology: single
clients: 2
locks: [reentrant, count-in-client-only, reference]
workload: {hold: 0.4ttl, stagger: 0.5ttl, windows: [{from: 0ttl, to: 1ttl, client: c1, rest: 1.2ttl}]}
length: 4ttl
nemesis:
  - when: {op: release, type: invoke, client: c1}
    error-reply: {node: n1, reply: "BUSY Redis is busy running a script."}
    for: 0.05ttl
expect:
  default: {exclusion: pass, updates: pass, liveness: pass}
  count-in-client-only: {exclusion: broken, updates: violation, linearizability: violation, lease: any}
coverage: {acquires-before: 1, acquires-after: 2, contention: true}
