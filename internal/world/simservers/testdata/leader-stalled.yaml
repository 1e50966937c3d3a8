name: leader-stalled
about: The leader is stalled for a moment.
topology: etcd
clients: 2
locks: [etcd]
length: 0.3ttl
nemesis:
  - {when: {at: 0.1ttl}, stall: {node: leader}, for: 0.01ttl}
final: {heal: false}
