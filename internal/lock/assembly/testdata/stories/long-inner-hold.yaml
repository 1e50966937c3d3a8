name: long-inner-hold
about: A holder takes the lock again, and works on under the outer hold for a while.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 3
workload: {depth: 2, hold: 0.25ttl}
length: 4ttl
coverage: {contention: true}
