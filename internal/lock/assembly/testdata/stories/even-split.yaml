name: even-split
about: Four nodes, of which each of two clients reaches two.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: independent
nodes: {independent: 4}
clients: 2
workload: {acquire-timeout: 0.5ttl}
length: 3ttl
nemesis:
  - when: {at: 0}
    cut: {from: [c1], to: [n1, n2], mode: reset}
    for: 1ttl
  - when: {at: 0}
    cut: {from: [c2], to: [n3, n4], mode: reset}
    for: 1ttl
coverage: {fault-overlaps-op: true}
