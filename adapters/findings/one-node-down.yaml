# Four of five nodes are well all the time, so that Redlock could go on granting.
name: one-node-down
about: One of five independent nodes is down for four TTLs.
topology: independent
clients: 1
locks: [redlock]
workload: {hold: 0.1ttl, think: 0.1ttl}
length: 4.5ttl
nemesis:
  - when: {op: release, type: ok}
    kill: {node: n5}
    for: 4ttl
