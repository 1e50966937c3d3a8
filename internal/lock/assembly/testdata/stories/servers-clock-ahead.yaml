name: servers-clock-ahead
about: The wall clock of the node is one TTL ahead, from the start to the end.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 2
length: 3ttl
nemesis:
  - when: {at: 0}
    clock: {node: n1, jump: 1ttl}
coverage: {contention: true}
