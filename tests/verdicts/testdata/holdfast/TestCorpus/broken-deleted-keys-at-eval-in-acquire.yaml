# holdfast {"seed":1,"ttl":"10s","scenario":"explore: deleted keys at EVAL in acquire","check":"exclusion","kind":"broken","severity":"bug"}
name: broken-deleted-keys-at-eval-in-acquire
about: "A short run with one fault: deleted keys at EVAL 1 from c1 to n1."
topology: single
nodes: {independent: 1, replicated: 2, single: 1}
clients: 2
locks: [lock-under-test]
workload: {patience: 0s, hold: 0.45ttl, extend: 0.15ttl, think: 0.1ttl, retry: 0.1ttl, resource: guarded}
length: 0.06ttl
nemesis:
  - when: {command: EVAL, node: n1, client: c1, nth: 1}
    flush: {node: [n1]}
final: {wait: 4.14ttl}
