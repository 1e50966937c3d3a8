name: loading
about: Between the errors and the end of them, one request is tried twice.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 4
workload: {hold: 0.6ttl, retry: 0.02ttl}
length: 5ttl
nemesis:
  - when: {op: acquire, type: ok, nth: 1, after: 0.05ttl}
    error-reply: {node: n1, reply: LOADING Redis is loading the dataset in memory}
    for: 0.1ttl
coverage: {contention: true}
