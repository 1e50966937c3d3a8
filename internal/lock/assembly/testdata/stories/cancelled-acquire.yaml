name: cancelled-acquire
about: The key is set, and its acquire is cancelled while it waits for the reply.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 2
nemesis:
  - when: {at: 0}
    strike: {client: c1, node: n1, command: EVAL, deed: delay-reply, by: 0.3ttl}
  - when: {command: any, client: c1, nth: 2}
    cancel: {client: caller}
coverage: {contention: true}
