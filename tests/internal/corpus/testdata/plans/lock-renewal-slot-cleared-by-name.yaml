# holdfast {"seed":1,"ttl":"10s","scenario":"explore: slow reply at EVAL in release","check":"renewal","kind":"stopped","severity":"bug"}
name: stopped-slow-reply-at-eval-in-release
about: "A short run with one fault: slow reply (before a second thread's long work) for 0.03 TTL at EVAL 2 from c1 to n1."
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
  extend-until: 0.456ttl
  think: 0.1ttl
  retry: 0.1ttl
  stagger: 0.456ttl
  acquire-timeout: 4ttl
  call-timeout: 1ttl
  write-timeout: 4ttl
  resource: guarded
  windows:
    - from: 0.456ttl
      to: 1ttl
      hold: 1.5ttl
      rest: 1.6ttl
length: 0.46ttl
nemesis:
  - when:
      command: EVAL
      node: n1
      client: c1
      nth: 2
    for: 0.0025ttl
    delay:
      from:
        - c1
      to:
        - n1
      direction: replies
      by: 0.03ttl
final:
  heal: true
  wait: 3.74ttl
