name: late-release
about: A release whose reply is waited for in vain is repeated, and the first one arrives when its client holds the lock again.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 2
workload: {hold: 0.25ttl, retry: 0.01ttl}
length: 4ttl
nemesis:
  - when: {op: release, type: invoke, client: c1, nth: 2}
    strike: {client: c1, node: n1, command: EVALSHA, deed: delay-request, by: 0.55ttl}
coverage: {contention: true}
