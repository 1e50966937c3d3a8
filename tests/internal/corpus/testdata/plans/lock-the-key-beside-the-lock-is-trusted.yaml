# holdfast {"seed":1,"ttl":"10s","scenario":"explore: evicted key","check":"continuity","kind":"owner-between","severity":"bug"}
name: owner-between-evicted-key
about: "A short run with one fault: evicted key (reported:orders)."
topology: single
nodes: {independent: 1, replicated: 2, single: 1}
clients: 2
locks: [lock-under-test]
workload: {patience: 0s, hold: 0.45ttl, extend: 0.15ttl, think: 0.1ttl, retry: 0.1ttl, resource: guarded}
length: 0.32ttl
nemesis:
  - when: {op: acquire, type: ok, client: c1, nth: 1, after: 0.25ttl}
    evict: {node: [n1], key: "reported:orders"}
final: {wait: 3.88ttl}
