name: hand-over
about: Waiters ask so often that a lock is taken within a round trip of its release.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 4
workload: {hold: 0.02ttl, think: 0.01ttl, retry: 0.00005ttl}
length: 0.5ttl
coverage: {contention: true}
