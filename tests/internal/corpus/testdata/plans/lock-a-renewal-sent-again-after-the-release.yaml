# holdfast {"seed":1,"ttl":"10s","scenario":"explore: a release during the first renewal","check":"loss-notice","kind":"false-notice","severity":"availability"}
name: false-notice-a-release-during-the-first-renewal
about: "A short run with one fault: a release during the first renewal."
topology: single
nodes: {independent: 1, replicated: 2, single: 1}
clients: 1
locks: [lock-under-test]
workload:
  patience: 0s
  hold: 0.811ttl
  think: 0.1ttl
  retry: 0.1ttl
  resource: guarded
  windows: [{to: 0.05ttl, hold: 0.01ttl}]
length: 1ttl
nemesis:
  - when: {op: acquire, type: ok, client: c1, nth: 2, after: 0.786ttl}
    strike: {client: c1, node: n1, deed: delay-request, by: 0.03ttl}
final: {wait: 3.2ttl}
