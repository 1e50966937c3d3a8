name: cancelled-majority
about: An acquire is cancelled while it waits for the replies of a majority, which has voted for it.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: independent
clients: 2
workload: {retry: 0.6ttl}
nemesis:
  - when: {at: 0}
    strike: {client: c1, node: n1, command: SET, deed: delay-reply, by: 0.3ttl}
  - when: {at: 0}
    strike: {client: c1, node: n2, command: SET, deed: delay-reply, by: 0.3ttl}
  - when: {at: 0}
    strike: {client: c1, node: n3, command: SET, deed: delay-reply, by: 0.3ttl}
  - when: {command: any, client: c1, nth: 5}
    cancel: {client: caller}
coverage: {contention: true}
