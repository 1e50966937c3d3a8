# yaml-language-server: $schema=scenario.schema.json
# A client library retries after a broken connection, but passes an error reply on at once.
# Times in TTLs:
#   0.00  c1 acquires, works until 1.5
#   0.33  its first renewal is answered with an error
#   0.42  the server is well again
#   1.00  a renewer that stopped after that error loses the lease; c2 acquires
name: one-refused-renewal
about: The node answers one renewal with an error, and most of the lease remains for another attempt.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 2
locks: [watchdog, reference]
workload: {hold: 1.5ttl}
length: 4ttl
nemesis:
  - when: {op: acquire, type: ok, nth: 1, after: 0.24ttl}
    error-reply: {node: n1, reply: ERR something is wrong}
    for: 0.18ttl
expect:
  default: {exclusion: overrun, updates: violation, renewal: stopped}
  reference: {exclusion: pass, updates: pass}
coverage: {contention: true, fault-overlaps-op: true}
