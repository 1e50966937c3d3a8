name: abandoned-token
about: A drawn workload with lost reply at SET 4 from c1 to n1, and clock jump back (n1) at acquire ok 3 of c1.
topology:
  default: single
nodes:
  independent: 1
  replicated: 2
  single: 1
clients: 1
locks:
  - signal
workload:
  kind: update
  read-share: 0.0
  threads: 3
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
length: 2.2ttl
nemesis:
  - when:
      command: SET
      node: n1
      client: c1
      nth: 4
    for: 0.02ttl
    cut:
      from:
        - c1
      to:
        - n1
      direction: replies
      mode: drop
  - when:
      op: acquire
      type: ok
      client: c1
      nth: 3
    for: 0.5ttl
    clock:
      node:
        - n1
      jump: -1.2ttl
final:
  heal: true
  wait: 4.5ttl
