name: late-votes-of-the-last-attempt
about: Two attempts fail for want of nodes; in the third the client is paused after three votes, for longer than a TTL, and gets two more.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: independent
clients: 2
workload: {stagger: 2.5ttl, retry: 1.5ttl}
length: 4ttl
nemesis:
  - when: {at: 0}
    cut: {from: [c1], to: [n1, n2, n3], mode: reset}
    for: 0.035ttl
  - when: {command: SET, client: c1, nth: 7}
    pause: {client: c1}
    for: 1.08ttl
coverage: {acquires-before: 1}
