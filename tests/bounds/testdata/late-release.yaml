# c1 holds the lock three times.
#   1. The first release loads the script on the nodes.
#   2. n1 refuses its vote. The release to n1 is late, and c1 gives up on it after 50ms.
#   3. c1 gets n1, n2 and n3. The old release arrives and deletes that vote, so c2 gets n1, n4 and n5.
name: late-release
about: The release of an earlier hold reaches n1 100ms late, during the next hold.
topology: independent
clients: 2
locks: [redlock]
workload:
  think: 1ms
  retry: 100ms
  clients:
    c1: {start: 0s, rounds: 3, hold: 2s}
    c2: {start: 5s, rounds: 1, hold: 100ms}
length: 7s
nemesis:
  - {when: {op: release, type: ok, client: c1, nth: 1}, error-reply: {node: n1, reply: "BUSY a script is running"}, for: 1s}
  - {when: {op: acquire, type: invoke, client: c1, nth: 3}, cut: {from: [c1], to: [n4, n5], mode: reset}}
  - {when: {op: release, type: invoke, client: c1, nth: 2}, delay: {from: [c1], to: [n1], direction: requests, by: 100ms}, for: 20ms}
final: {heal: false}
expect:
  default: {exclusion: broken, updates: lost-update, linearizability: not-linearizable, ownership: stale-release, lease: any, liveness: unknown}
