name: stolen-in-long-work
about: The key is another's when the first renewal comes, and the work would outlast the lease.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 2
workload: {hold: 1.5ttl}
nemesis:
  - when: {op: acquire, type: ok, nth: 1, after: 0.02ttl}
    flush: {node: n1}
expect:
  reference: {exclusion: broken, fencing: fence-repeated, linearizability: violation, lease: data-lost}
coverage: {contention: true}
