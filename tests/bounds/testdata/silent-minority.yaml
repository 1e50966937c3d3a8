# The first hold opens the connections. The second acquire waits for n4 and n5, although it has a majority.
name: silent-minority
about: Two of five nodes stop answering before an acquire.
topology: independent
clients: 1
locks: [redsync]
workload:
  think: 500ms
  clients:
    c1: {start: 0s, rounds: 2, hold: 100ms}
length: 8s
nemesis:
  - {when: {op: acquire, type: invoke, client: c1, nth: 2}, cut: {from: [c1], to: [n4, n5]}, for: 7s}
final: {heal: false}
expect:
  default: {liveness: unknown}
