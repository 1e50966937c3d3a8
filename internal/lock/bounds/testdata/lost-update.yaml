# Run with --ttl 10s --seed 1. The holder is c1, and its rival c2.
name: lost-update
about: The holder works for 5s with only 3 of the 5 votes; the holder pauses for 4s just before its write; the clock of n1 steps by 2s at the grant.
topology: independent
nodes: {independent: 5}
clients: 2
locks: [redlock]
workload:
  hold: 40ms
  think: 1ms
  retry: 20ms
  acquire-timeout: 26s
  call-timeout: 26s
  write-timeout: 26s
  windows: [{to: 400ms, client: c1, hold: 400ms}]
  clients: {c1: {start: 0s, rounds: 2, hold: 5s, think: 2s, retry: 200ms}, c2: {start: 10.919s, rounds: 1}}
length: 13s
nemesis:
  - when: {op: acquire, type: invoke, client: c1, nth: 2}
    cut: {from: [c1], to: [n4, n5], mode: drop}
  - when: {op: write, type: invoke, client: c1, nth: 2}
    pause: {client: c1}
    for: 4s
  - when: {op: acquire, type: ok, client: c1, nth: 2}
    clock: {node: [n1], jump: 2s}
final: {heal: false}
expect: {default: {liveness: unknown}}
# holdfast replaces this file unless you edit or rename it. Checksum: 7bf7cfafb905
