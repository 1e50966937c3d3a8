# yaml-language-server: $schema=scenario.schema.json
# A lock that writes down when it ends, and lets others compare that with their
# own time of day, needs their clocks to agree. In TTLs:
#   0.0   c1 acquires, and works until 0.5
#   0.05  the clock of c3, which asks next, jumps 2 TTL forward: to c3 the lease of c1
#         seems long over
# Where the server counts the TTL nothing happens.
name: client-clock-ahead
about: The clock of a client that wants the lock jumps ahead by two TTLs.
source: https://redis.io/docs/latest/commands/setnx/
topology: {redlock: independent, default: single}
clients: 3
locks: [basic, reentrant, watchdog, redlock, service, reference]
workload: {hold: 0.5ttl, stagger: 0.04ttl}
length: 3ttl
nemesis:
  - when: {op: acquire, type: ok, nth: 1, after: 0.05ttl}
    client-clock: {client: c3, jump: 2ttl}
expect: {exclusion: pass, updates: pass}
coverage: {acquires-during: 2, contention: true, fault-overlaps-op: true}
