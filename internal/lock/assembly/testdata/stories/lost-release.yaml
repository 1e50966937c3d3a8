name: lost-release
about: The request of a release is lost with its connection.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 2
workload: {hold: 0.2ttl}
length: 3ttl
nemesis:
  - when: {op: release, type: invoke, client: c1, nth: 2}
    strike: {client: c1, node: n1, command: EVALSHA, deed: lose-request}
coverage: {contention: true}
