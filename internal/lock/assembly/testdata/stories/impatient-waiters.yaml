name: impatient-waiters
about: Waiters give up before the holder leaves.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 4
workload: {hold: 0.5ttl, acquire-timeout: 0.3ttl}
length: 4ttl
coverage: {contention: true}
