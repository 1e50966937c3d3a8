# holdfast {"seed":1,"ttl":"10s","scenario":"explore: slow reply at EVAL in extend","check":"validity","kind":"too-late","severity":"bug"}
name: too-late-slow-reply-at-eval-in-extend
about: "A short run with one fault: slow reply of 0.08 TTL at EVAL 1 from c1 to n1."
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
      at: 0s
    strike:
      client: c1
      node: n1
      command: EVAL
      nth: 1
      deed: delay-reply
      by: 0.08ttl
final:
  heal: true
  wait: 4.15ttl
