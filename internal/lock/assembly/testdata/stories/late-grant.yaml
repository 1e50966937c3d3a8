name: late-grant
about: The granting request arrives after more than a TTL, and so does its client.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 2
workload: {stagger: 1.3ttl}
length: 4ttl
nemesis:
  - when: {at: 0}
    strike: {client: c1, node: n1, command: EVAL, deed: delay-request, by: 1.1ttl}
  - when: {at: 0.05ttl}
    pause: {client: c1}
    for: 1.1ttl
coverage: {acquires-before: 1}
