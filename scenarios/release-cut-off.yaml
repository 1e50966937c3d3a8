# yaml-language-server: $schema=scenario.schema.json
# A release fails because its client is cut off, which needs no error reply of Redis. Times in TTLs:
#   0.0   c1 acquires, works until 0.1
#   0.1   c1 is cut off, and its release fails or times out
#   0.27  the link is back, and c1's session is still alive
#   0.35  about now c1 releases again, which must free the lock; it tries up to three times
# A lock that forgets its key after the first failure never deletes it. On Redis the key
# expires, but one that lasts as long as a session blocks everybody for good.
name: release-cut-off
about: A holder is cut off while it releases, and releases again when the link is back.
source: https://github.com/etcd-io/etcd/issues/22082
topology: single
clients: 2
locks: [reference]
workload:
  hold: 0.1ttl
  call-timeout: 0.15ttl
  release-retries: 3
  retry: 0.25ttl
  think: 0.3ttl
  clients:
    c1: {rounds: 1}
length: 2ttl
nemesis:
  - when: {op: release, type: invoke, client: c1, nth: 1}
    cut: {from: [c1], to: [nodes], mode: reset}
    for: 0.17ttl
expect: {exclusion: pass, updates: pass, liveness: pass}
coverage: {acquires-before: 1, acquires-after: 1, fault-overlaps-op: true}
