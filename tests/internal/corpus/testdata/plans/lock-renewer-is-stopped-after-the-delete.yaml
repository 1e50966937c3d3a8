# holdfast {"seed":1,"ttl":"10s","scenario":"explore: a release during a renewal","check":"loss-notice","kind":"false-notice","severity":"availability"}
name: false-notice-a-release-during-a-renewal
about: "A short run with one fault: a release during a renewal."
topology:
  default: single
nodes:
  independent: 1
  replicated: 2
  single: 1
clients: 1
locks:
  - lock-under-test
workload:
  kind: update
  read-share: 0.0
  patience: 0s
  hold: 0.344ttl
  extend: 0s
  think: 0.1ttl
  retry: 0.1ttl
  stagger: 0.1ttl
  acquire-timeout: 4ttl
  call-timeout: 1ttl
  write-timeout: 4ttl
  resource: guarded
length: 0.86ttl
nemesis:
  - when:
      op: acquire
      type: ok
      client: c1
      nth: 2
      after: 0.319ttl
    strike:
      client: c1
      node: n1
      deed: delay-request
      by: 0.03ttl
final:
  heal: true
  wait: 3.34ttl
