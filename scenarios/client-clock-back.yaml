# yaml-language-server: $schema=scenario.schema.json
# partition-holder, for a lock that measures its lease by the time of day. In TTLs:
#   0.0   c1 asks; its clock jumps 1 TTL back before the answer is there
#   0.05  it jumps back again, and c1 is cut off from the nodes until 2.05
#   1.0   the lease ends; c2 acquires. By the time of day c1 has a TTL or two left
#   1.5   c1 writes
# A monotonic clock tells c1 at 1.0 that its lease is over.
name: client-clock-back
about: A client's clock jumps back while it acquires and while it holds the lock, and then nobody can renew its lease.
source: https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html
topology: {redlock: independent, default: single}
clients: 2
locks: [reference]
workload: {hold: 1.5ttl, stagger: 0.04ttl}
length: 4ttl
nemesis:
  - when: {op: acquire, type: invoke, nth: 1}
    client-clock: {client: c1, jump: -1ttl}
  - when: {op: acquire, type: ok, nth: 1, after: 0.05ttl}
    client-clock: {client: c1, jump: -1ttl}
  - when: {op: acquire, type: ok, nth: 1, after: 0.05ttl}
    partition: {groups: [[c1], [nodes]]}
    for: 2ttl
expect: {exclusion: pass, updates: pass}
coverage: {acquires-during: 2, contention: true, fault-overlaps-op: true, outlived: true}
