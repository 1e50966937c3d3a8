# holdfast {"seed":1,"ttl":"10s","scenario":"explore: slow replies of all nodes at SET in acquire","check":"orphans","kind":"orphan","severity":"availability"}
name: orphan-slow-replies-of-all-nodes-at-set-in-acquire
about: "A short run with one fault: slow replies of all nodes of 0.2 TTL at SET 1 from c1 to n2."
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
  hold: 0.45ttl
  extend: 0.15ttl
  think: 0.1ttl
  retry: 0.1ttl
  stagger: 0.1ttl
  acquire-timeout: 0.8ttl
  call-timeout: 1ttl
  write-timeout: 4ttl
  resource: guarded
length: 0.05ttl
nemesis:
  - when:
      at: 0s
    strike:
      client: c1
      node: n2
      command: SET
      nth: 1
      deed: delay-reply
      by: 0.2ttl
  - when:
      at: 0s
    strike:
      client: c1
      node: n3
      command: SET
      nth: 1
      deed: delay-reply
      by: 0.2ttl
  - when:
      at: 0s
    strike:
      client: c1
      node: n1
      command: SET
      nth: 1
      deed: delay-reply
      by: 0.2ttl
final:
  heal: true
  wait: 4.15ttl
