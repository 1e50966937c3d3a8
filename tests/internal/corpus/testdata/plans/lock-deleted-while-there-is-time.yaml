# holdfast {"seed":1,"ttl":"10s","scenario":"explore: deleted keys at SET in acquire","check":"exclusion","kind":"broken","severity":"bug"}
name: broken-deleted-keys-at-set-in-acquire
about: "A short run with one fault: deleted keys at SET 7 from c2 to n1."
topology: single
nodes: {independent: 1, replicated: 2, single: 1}
clients: 2
locks: [lock-under-test]
workload: {patience: 0s, hold: 0.45ttl, extend: 0.15ttl, think: 0.1ttl, retry: 0.1ttl, resource: guarded}
length: 1.67ttl
nemesis:
  - when: {command: SET, node: n1, client: c2, nth: 7}
    flush: {node: [n1]}
final: {wait: 2.53ttl}
