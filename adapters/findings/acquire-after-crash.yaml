# The client has a connection to the primary, which dies while the lock is free. The election is
# over after about 0.3 TTL.
name: acquire-after-crash
about: A client asks for a free lock just after the primary of its slot has crashed.
topology: cluster
clients: 1
locks: [basic]
workload: {hold: 0.05ttl, think: 0.05ttl}
length: 1.5ttl
nemesis:
  - when: {op: release, type: ok}
    failover: {}
