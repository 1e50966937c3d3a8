# holdfast {"seed":1,"ttl":"10s","scenario":"explore: a short deadline in long work","check":"deadline","kind":"late-return","severity":"availability"}
name: late-return-a-short-deadline-in-long-work
about: "A short run without faults: a short deadline in long work."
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
  hold: 2.5ttl
  extend: 0s
  think: 0.1ttl
  retry: 0.1ttl
  stagger: 0.1ttl
  acquire-timeout: 0.1ttl
  call-timeout: 1ttl
  write-timeout: 4ttl
  resource: guarded
length: 0.05ttl
final:
  heal: true
  wait: 4.15ttl
