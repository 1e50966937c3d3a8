name: permits-calm
about: Two permits, and clients that start one after the other.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 4
workload: {kind: permits, hold: 0.4ttl}
length: 4ttl
coverage: {contention: true}
