name: pause-after-look
about: c1 has read whose lock it is and not yet deleted it when the lease ends.
source: https://redis.io/docs/latest/develop/interact/transactions/
topology: single
clients: 3
workload: {hold: 0.3ttl, call-timeout: 3ttl}
length: 4ttl
nemesis:
  - when: {command: GET, client: c1}
    pause: {client: caller}
    for: 1.5ttl
coverage: {contention: true}
