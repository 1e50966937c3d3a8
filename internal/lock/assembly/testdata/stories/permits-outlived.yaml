name: permits-outlived
about: Holders of a permit work longer than the TTL.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 4
workload: {kind: permits, hold: 0.9ttl, retry: 0.02ttl}
length: 5ttl
nemesis:
  - when: {op: acquire, type: ok, client: c1, nth: 1, after: 0.1ttl}
    pause: {client: c1}
    for: 1.2ttl
expect:
  semaphore: {exclusion: overrun}
coverage: {contention: true}
