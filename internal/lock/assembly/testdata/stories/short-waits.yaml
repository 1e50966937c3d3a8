name: short-waits
about: Waiters ask again after a while, and a free lock must be found by then.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 3
workload: {hold: 0.3ttl}
length: 3ttl
final: {wait: 0.8ttl}
coverage: {contention: true}
