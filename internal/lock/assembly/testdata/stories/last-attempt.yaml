name: last-attempt
about: Holders stay for so long that a waiter succeeds with its last attempt only.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: independent
clients: 3
workload: {hold: 0.95ttl}
length: 6ttl
coverage: {contention: true}
