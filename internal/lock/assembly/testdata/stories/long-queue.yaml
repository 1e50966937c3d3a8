name: long-queue
about: Holders stay for nearly a TTL, so that waiters wait for longer than one.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 4
workload: {hold: 0.9ttl}
length: 4ttl
coverage: {contention: true}
