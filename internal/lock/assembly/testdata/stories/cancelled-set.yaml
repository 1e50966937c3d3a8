name: cancelled-set
about: The key is set, and its acquire is cancelled while it waits for the reply.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 2
nemesis:
  - when: {at: 0}
    strike: {client: c1, node: n1, command: SET, deed: delay-reply, by: 0.5ttl}
  - when: {at: 0.1ttl}
    cancel: {client: c1}
expect:
  basic: {orphans: orphan} # it undoes nothing when its caller gives up
coverage: {contention: true}
