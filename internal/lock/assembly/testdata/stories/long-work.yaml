name: long-work
about: The work takes nearly the whole TTL.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 2
workload: {hold: 0.9ttl}
length: 4ttl
coverage: {contention: true}
