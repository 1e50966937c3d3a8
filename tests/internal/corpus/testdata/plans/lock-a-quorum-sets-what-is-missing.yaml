# holdfast {"seed":1,"ttl":"10s","scenario":"explore: deleted keys","check":"continuity","kind":"owner-between","severity":"bug"}
name: owner-between-deleted-keys
about: "A short run with one fault: deleted keys (before another's whole hold)."
topology:
  default: independent
nodes:
  independent: 3
  replicated: 2
  single: 1
clients: 2
locks:
  - lock-under-test
workload:
  kind: update
  read-share: 0.0
  patience: 0s
  hold: 1.5ttl
  extend: 0s
  think: 0.1ttl
  retry: 0.1ttl
  stagger: 0.1ttl
  acquire-timeout: 4ttl
  call-timeout: 1ttl
  write-timeout: 4ttl
  resource: guarded
  windows:
    - to: 1ttl
      client: c2
      hold: 0.02ttl
      rest: 2ttl
length: 0.05ttl
nemesis:
  - when:
      op: acquire
      type: ok
      nth: 1
      after: 0.02ttl
    flush:
      node:
        - n1
        - n2
        - n3
final:
  heal: true
  wait: 4.15ttl
