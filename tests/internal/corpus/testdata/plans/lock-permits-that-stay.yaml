# holdfast {"seed":1,"ttl":"10s","scenario":"explore: a holder's crash among busy clients","check":"liveness","kind":"no-grant","severity":"bug"}
name: no-grant-a-holder-s-crash-among-busy-clients
about: "A short run with one fault: a holder's crash among busy clients."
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
  kind: permits
  read-share: 0.0
  patience: 0s
  hold: 0.6ttl
  extend: 0.15ttl
  think: 0.1ttl
  retry: 0.1ttl
  stagger: 0.1ttl
  acquire-timeout: 4ttl
  call-timeout: 1ttl
  write-timeout: 4ttl
  resource: guarded
length: 3.14ttl
nemesis:
  - when:
      op: acquire
      type: ok
      client: c1
      nth: 1
    crash:
      client: c1
final:
  heal: true
  wait: 2.86ttl
