name: one-member
about: The only member is killed, and restarts with its data.
topology: etcd
nodes: {etcd: 1}
clients: 2
locks: [etcd]
length: 1ttl
nemesis:
  - {when: {op: acquire, type: ok, nth: 2}, kill: {node: leader}, for: 0.2ttl}
coverage: {acquires-before: 1, contention: true}
