# holdfast {"seed":1,"ttl":"10s","scenario":"explore: slow request at DEL in release","check":"exclusion","kind":"broken","severity":"bug"}
name: broken-slow-request-at-del-in-release
about: "A short run with one fault: slow request of 0.3 TTL at DEL 1 from c1 to n1."
topology: single
nodes: {independent: 1, replicated: 2, single: 1}
clients: 2
locks: [lock-under-test]
workload: {patience: 0s, hold: 0.45ttl, extend: 0.15ttl, think: 0.1ttl, retry: 0.1ttl, resource: guarded}
length: 0.05ttl
nemesis:
  - when: {at: 0s}
    strike: {client: c1, node: n1, command: DEL, nth: 1, deed: delay-request, by: 0.3ttl}
final: {wait: 4.15ttl}
