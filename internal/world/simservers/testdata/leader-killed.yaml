name: leader-killed
about: The leader is killed and restarts, and then so does its successor.
topology: etcd
clients: 2
locks: [etcd]
length: 1.6ttl
nemesis:
  - {when: {at: 0.2ttl}, failover: {}, for: 0.4ttl}
  - {when: {at: 0.9ttl}, kill: {node: leader}, for: 0.4ttl}
coverage: {acquires-before: 1, contention: true}
