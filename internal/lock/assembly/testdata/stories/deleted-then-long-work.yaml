name: deleted-then-long-work
about: The key is deleted while it is held, and all work takes longer than the TTL.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 2
workload: {hold: 1.5ttl}
length: 6ttl
nemesis:
  - when: {op: acquire, type: ok, nth: 1, after: 0.2ttl}
    flush: {node: n1}
expect:
  reference: {exclusion: broken, fencing: fence-repeated, linearizability: violation, lease: data-lost}
  watchdog: {exclusion: broken, updates: violation, linearizability: violation, lease: data-lost}
coverage: {contention: true}
