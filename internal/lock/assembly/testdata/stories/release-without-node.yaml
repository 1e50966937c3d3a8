name: release-without-node
about: The holder is cut off from the node when it wants to release.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 2
workload: {hold: 0.2ttl, call-timeout: 0.2ttl}
length: 5ttl
nemesis:
  - when: {op: release, type: invoke, client: c1, nth: 1}
    cut: {from: [c1], to: [nodes], mode: drop}
    for: 0.28ttl
coverage: {contention: true}
