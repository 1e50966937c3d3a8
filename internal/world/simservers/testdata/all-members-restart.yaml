name: all-members-restart
about: All members are killed during a release, and restart at the same moment.
topology: etcd
clients: 2
locks: [etcd]
length: 1.71ttl
workload:
  patience: 0s
  hold: 0.45ttl
  extend: 0.15ttl
  think: 0.1ttl
  retry: 0.1ttl
  acquire-timeout: 0.1ttl
  call-timeout: 0.1ttl
  resource: guarded
nemesis:
  - when: {op: release, type: invoke, client: c1, nth: 1}
    kill: {node: nodes, restart: keep}
    for: 0.1ttl
final: {wait: 3.19ttl}
