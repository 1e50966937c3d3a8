name: idle
about: Nobody wants anything of the lock for most of the time.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 2
workload: {think: 1ttl}
length: 6ttl
coverage: {contention: true}
