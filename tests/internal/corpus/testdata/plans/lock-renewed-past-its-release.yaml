# holdfast {"seed":1,"ttl":"10s","scenario":"explore: a canceled context before release","check":"liveness","kind":"no-grant","severity":"bug"}
name: no-grant-a-canceled-context-before-release
about: "A short run with one fault: a canceled context before release."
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
  hold: 0.45ttl
  extend: 0.15ttl
  think: 0.1ttl
  retry: 0.1ttl
  stagger: 0.1ttl
  acquire-timeout: 4ttl
  call-timeout: 1ttl
  write-timeout: 4ttl
  resource: guarded
length: 0.19ttl
nemesis:
  - when:
      op: acquire
      type: ok
      client: c1
      nth: 1
    cancel-release:
      client: c1
final:
  heal: true
  wait: 4.01ttl
