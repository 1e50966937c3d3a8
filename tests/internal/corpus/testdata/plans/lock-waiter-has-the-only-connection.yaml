# holdfast {"seed":1,"ttl":"10s","scenario":"explore: a second thread in long work","check":"renewal","kind":"stopped","severity":"bug"}
name: stopped-a-second-thread-in-long-work
about: "A short run without faults: a second thread in long work."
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
  hold: 1.5ttl
  extend: 0s
  think: 0.1ttl
  retry: 0.1ttl
  stagger: 0.1ttl
  acquire-timeout: 4ttl
  call-timeout: 1ttl
  write-timeout: 4ttl
  resource: guarded
length: 0.05ttl
final:
  heal: true
  wait: 4.15ttl
