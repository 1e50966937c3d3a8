name: cancelled-waiter
about: A waiter is cancelled while another client holds the lock.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 2
workload: {hold: 0.6ttl}
nemesis:
  - when: {op: acquire, type: invoke, client: c2, nth: 1, after: 0.2ttl}
    cancel: {client: c2}
coverage: {contention: true}
