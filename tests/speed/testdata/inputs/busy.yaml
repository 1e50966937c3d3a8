name: busy
about: Eight clients contend for twelve TTLs, under faults that a lease survives.
clients: 8
workload: {hold: 0.05ttl}
length: 12ttl
nemesis:
  - when: {op: acquire, type: ok, nth: 20}
    pause: {client: holder}
    for: 0.4ttl
  - when: {op: acquire, type: ok, nth: 60}
    stall: {node: n1}
    for: 0.2ttl
coverage: {acquires-before: 10, contention: true, fault-overlaps-op: true}
