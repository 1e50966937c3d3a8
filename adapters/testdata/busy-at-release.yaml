name: busy-at-release
about: An extend is answered after its caller has given up on it, and on the release behind it.
topology: single
clients: 2
locks: [basic]
workload: {hold: 0.45ttl, extend: 0.15ttl, think: 0.1ttl, retry: 0.1ttl, stagger: 0.1ttl, acquire-timeout: 0.1ttl, call-timeout: 0.1ttl}
length: 2.2ttl
nemesis:
  - when: {at: 0s}
    strike: {client: c1, node: n1, command: EVALSHA, nth: 1, deed: delay-reply, by: 0.3ttl}
