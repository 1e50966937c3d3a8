# The key lasts for the TTL less 2s, and c1 writes after 9s.
name: one-node
about: Work of 5s, a pause of 4s and a clock step of 2s on n1.
clients: 2
locks: [basic]
workload:
  retry: 100ms
  clients:
    c1: {start: 0s, rounds: 1, hold: 5s}
    c2: {start: 6s, rounds: 1, hold: 100ms}
length: 10s
nemesis:
  - {when: {op: acquire, type: ok, client: c1}, clock: {node: [n1], jump: 2s}}
  - {when: {op: write, type: invoke, client: c1}, pause: {client: c1}, for: 4s}
final: {heal: false}
expect:
  default: {exclusion: broken, updates: lost-update, linearizability: not-linearizable, lease: expired-early, liveness: unknown}
