# holdfast {"seed":1,"ttl":"10s","scenario":"explore: clock jump forward at acquire ok","check":"continuity","kind":"gap","severity":"bug"}
name: gap-clock-jump-forward-at-acquire-ok
about: "A short run with one fault: clock jump forward (n1) at acquire ok 1 of c1."
topology:
  default: single
nodes:
  independent: 1
  replicated: 2
  single: 1
clients: 2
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
  stagger: 0.1ttl
  acquire-timeout: 4ttl
  call-timeout: 1ttl
  write-timeout: 4ttl
  resource: guarded
length: 0.05ttl
nemesis:
  - when:
      op: acquire
      type: ok
      client: c1
      nth: 1
    clock:
      node:
        - n1
      jump: 1.2ttl
final:
  heal: true
  wait: 4.15ttl
