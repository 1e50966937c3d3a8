name: crash-inside-acquire
about: c1 has the key and dies before it says anything else.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 3
nemesis:
  - when: {command: any, client: c1, nth: 1}
    crash: {client: caller}
coverage: {contention: true}
