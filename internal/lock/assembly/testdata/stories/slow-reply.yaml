name: slow-reply
about: The first granting reply takes a seventh of a TTL.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 2
workload: {hold: 0.2ttl}
length: 3ttl
nemesis:
  - when: {at: 0}
    strike: {client: c1, node: n1, command: EVAL, deed: delay-reply, by: 0.14ttl}
coverage: {contention: true}
