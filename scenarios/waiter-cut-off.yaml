# yaml-language-server: $schema=scenario.schema.json
# A waiter's session ends while it waits. Times in TTLs:
#   0.0  c1 acquires, works until 2.8
#   0.1  c2 joins the queue, and c3 at 0.2
#   0.3  c2 is cut off until 1.8: its session expires, and its place in the queue is gone
#   2.8  c1 releases, and both waiters see that nobody is ahead of them
# A waiter that does not check that its own key has survived enters beside c3. The holder
# outlasts its first lease, so the built-in suite runs this only for a lock that renews.
name: waiter-cut-off
about: A waiter is cut off until its session has expired, while the holder and a later waiter are not.
source: https://github.com/etcd-io/etcd/issues/9921
topology: single
clients: 3
locks: [reference]
workload:
  hold: 0.2ttl
  think: 0.3ttl
  acquire-timeout: 6ttl
  clients:
    c1: {rounds: 1, hold: 2.8ttl}
    c2: {rounds: 1}
length: 3.2ttl
nemesis:
  - when: {at: 0.3ttl}
    cut: {from: [c2], to: [nodes], mode: reset}
    for: 1.5ttl
expect: {exclusion: pass, updates: pass, liveness: pass}
coverage: {acquires-before: 1, acquires-after: 1, contention: true, fault-overlaps-op: true}
