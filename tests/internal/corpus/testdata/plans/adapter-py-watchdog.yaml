name: 01-stopped-a-refused-renewal
about: "A short run with one fault: a refused renewal."
topology:
  default: single
nodes:
  independent: 1
  replicated: 2
  single: 1
clients: 1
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
length: 0.46ttl
nemesis:
  - when:
      op: acquire
      type: ok
      nth: 1
      after: 0.24ttl
    for: 0.12ttl
    error-reply:
      node:
        - n1
      reply: ERR something is wrong
final:
  heal: true
  wait: 3.74ttl
