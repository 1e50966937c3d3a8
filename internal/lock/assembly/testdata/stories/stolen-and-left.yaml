name: stolen-and-left
about: The key was another's for a while, and is nobody's when the renewal, held up by a pause that is shorter than the lease, comes.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 2
workload: {hold: 0.6ttl, think: 1ttl}
nemesis:
  - when: {op: acquire, type: ok, nth: 1, after: 0.02ttl}
    flush: {node: n1}
  - when: {op: acquire, type: ok, nth: 1, after: 0.03ttl}
    pause: {client: c1}
    for: 0.87ttl
expect:
  reference: {exclusion: broken, fencing: fence-repeated, linearizability: violation, lease: data-lost}
coverage: {contention: true}
