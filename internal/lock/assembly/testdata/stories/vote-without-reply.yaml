name: vote-without-reply
about: c1 holds all nodes but n1. c2 has n1's vote without knowing it, and no other.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: independent
clients: 2
workload: {hold: 0.9ttl}
length: 4ttl
nemesis:
  - when: {at: 0}
    cut: {from: [c1], to: [n1], mode: reset}
  - when: {at: 0}
    lose-reply: {client: c2, node: n1, command: SET}
coverage: {contention: true}
