# holdfast {"seed":1,"ttl":"10s","scenario":"explore: a holder's crash and slow request at DEL in acquire","check":"exclusion","kind":"broken","severity":"bug"}
name: broken-a-holder-s-crash-and-slow-request-at-del-in-acquire
about: "A short run with one fault: a holder's crash and slow request of 1.2 TTL at DEL 1 from c2 to n1."
topology:
  default: single
nodes:
  independent: 1
  replicated: 2
  single: 1
clients: 3
locks:
  - lock-under-test
workload:
  kind: update
  read-share: 0.0
  patience: 0s
  hold: 0.45ttl
  extend: 0.15ttl
  think: 0.1ttl
  retry: 0.1ttl
  stagger: 1.1ttl
  acquire-timeout: 4ttl
  call-timeout: 1ttl
  write-timeout: 4ttl
  resource: guarded
length: 0.05ttl
nemesis:
  - when:
      at: 0s
    strike:
      client: c2
      node: n1
      command: DEL
      nth: 1
      deed: delay-request
      by: 1.2ttl
  - when:
      op: acquire
      type: ok
      client: c1
      nth: 1
    crash:
      client: c1
final:
  heal: true
  wait: 4.95ttl
