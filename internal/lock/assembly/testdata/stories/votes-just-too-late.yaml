name: votes-just-too-late
about: The votes come in after 1.08 TTL.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: independent
clients: 2
workload: {hold: 0.7ttl}
length: 4ttl
nemesis:
  - when: {command: any, client: c1, nth: 3}
    pause: {client: caller}
    for: 1.08ttl
coverage: {contention: true}
