name: waiters-cut-off
about: The links of the waiters swallow everything for a while.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 3
workload: {hold: 0.6ttl}
length: 4ttl
nemesis:
  - when: {op: acquire, type: ok, nth: 1, after: 0.05ttl}
    cut: {from: [others], to: [nodes], mode: drop}
    for: 1ttl
coverage: {contention: true, fault-overlaps-op: true}
