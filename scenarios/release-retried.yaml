# yaml-language-server: $schema=scenario.schema.json
# A caller releases again after an error. Times in TTLs:
#   0.0  c1 acquires, works until 0.2
#   0.2  its release is canceled; the second, 0.05 later, must delete the key
#   0.7  about now c2 releases and is answered with BUSY; again the second must work
# A lock that forgets its token before the server has answered refuses the second release,
# and its key stays until it expires. A lease need not allow two calls of Release, so the
# built-in suite counts nothing worse than that.
name: release-retried
about: A release is canceled and another fails, and each caller releases a second time.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 2
locks: [reference]
workload: {hold: 0.2ttl, stagger: 0.5ttl, think: 1ttl, release-retries: 1}
length: 3ttl
nemesis:
  - when: {op: release, type: invoke, client: c1}
    cancel: {client: c1}
  - when: {op: release, type: invoke, client: c2}
    error-reply: {node: n1, reply: "BUSY Redis is busy running a script."}
    for: 0.02ttl
expect: {exclusion: pass, updates: pass, orphans: pass, liveness: pass}
coverage: {acquires-before: 1, acquires-after: 1}
