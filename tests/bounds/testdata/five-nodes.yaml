# c1 has the votes of n1, n2 and n3. c2 needs only n1's, besides those of n4 and n5.
name: five-nodes
about: Work of 5s, a pause of 4s and a clock step of 2s on n1.
topology: independent
clients: 2
locks: [redlock]
workload:
  retry: 100ms
  clients:
    c1: {start: 0s, rounds: 1, hold: 5s}
    c2: {start: 6s, rounds: 1, hold: 100ms}
length: 10s
nemesis:
  - {when: {at: 0}, cut: {from: [c1], to: [n4, n5], mode: reset}}
  - {when: {op: acquire, type: ok, client: c1}, clock: {node: [n1], jump: 2s}}
  - {when: {op: write, type: invoke, client: c1}, pause: {client: c1}, for: 4s}
final: {heal: false}
expect:
  default: {exclusion: broken, updates: lost-update, linearizability: not-linearizable, lease: expired-early, liveness: unknown}
