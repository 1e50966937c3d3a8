# holdfast {"seed":1,"ttl":"10s","scenario":"explore: deleted keys","check":"ownership","kind":"stale-release","severity":"bug"}
name: stale-release-deleted-keys
about: "A short run with one fault: deleted keys (beside other threads)."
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
  threads: 2
  patience: 0s
  hold: 0.9ttl
  extend: 0s
  think: 0.1ttl
  retry: 0.03ttl
  stagger: 0.1ttl
  acquire-timeout: 4ttl
  call-timeout: 1ttl
  write-timeout: 4ttl
  resource: guarded
  windows:
    - to: 0.05ttl
      hold: 0.02ttl
length: 0.32ttl
nemesis:
  - when:
      op: acquire
      type: ok
      nth: 2
      after: 0.11ttl
    flush:
      node:
        - n1
final:
  heal: true
  wait: 3.88ttl
