name: two-grants-at-once
about: A drawn workload with deleted keys at EVAL 1 from c2 to n1, and clock jump forward (n1) at acquire ok 1 of c2, and connection cut before EVAL 3 from c2 to n1.
topology:
  default: single
nodes:
  independent: 1
  replicated: 2
  single: 1
clients: 2
locks:
  - reference
workload:
  kind: update
  read-share: 0.0
  threads: 3
  patience: 0s
  hold: 0.45ttl
  extend: 0s
  think: 0.02ttl
  retry: 0.1ttl
  stagger: 0s
  acquire-timeout: 4ttl
  call-timeout: 1ttl
  write-timeout: 4ttl
  resource: guarded
length: 1.2ttl
nemesis:
  - when:
      command: EVAL
      node: n1
      client: c2
      nth: 1
    flush:
      node:
        - n1
  - when:
      op: acquire
      type: ok
      client: c2
      nth: 1
    clock:
      node:
        - n1
      jump: 1.2ttl
  - when:
      at: 0s
    strike:
      client: c2
      node: n1
      command: EVAL
      nth: 3
      deed: lose-request
final:
  heal: true
  wait: 5.75ttl
