name: leader-partitioned
about: The leader is partitioned from its followers while a client holds the lock.
topology: etcd
clients: 3
locks: [etcd]
length: 3ttl
nemesis:
  - {when: {op: acquire, type: ok, nth: 3}, partition: {groups: [[leader], [followers]]}, for: 2ttl}
coverage: {acquires-before: 1, contention: true}
