# holdfast {"seed":1,"ttl":"10s","scenario":"explore: slow reply at EVAL in release","check":"exclusion","kind":"broken","severity":"bug"}
name: broken-slow-reply-at-eval-in-release
about: "A short run with one fault: slow reply (beside a second thread) for 0.3 TTL at EVAL 2 from c1 to n1."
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
  hold: 0.45ttl
  extend: 0.15ttl
  think: 0.1ttl
  retry: 0.1ttl
  stagger: 0.456ttl
  acquire-timeout: 4ttl
  call-timeout: 1ttl
  write-timeout: 4ttl
  resource: guarded
length: 0.46ttl
nemesis:
  - when:
      at: 0s
    strike:
      client: c1
      node: n1
      command: EVAL
      nth: 2
      deed: delay-reply
      by: 0.3ttl
final:
  heal: true
  wait: 3.74ttl
