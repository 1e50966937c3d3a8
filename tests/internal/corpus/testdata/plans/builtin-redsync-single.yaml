name: 01-broken-slow-request-at-eval-in-acquire
about: "A short run with one fault: slow request (into its sender's hold) for 0.95 TTL at EVAL 1 from c2 to n1."
topology:
  default: single
nodes:
  independent: 1
  replicated: 2
  single: 1
clients: 2
locks:
  - redsync-single
workload:
  kind: update
  read-share: 0.0
  patience: 0s
  hold: 0.45ttl
  extend: 0s
  think: 0.1ttl
  retry: 0.1ttl
  stagger: 0.1ttl
  acquire-timeout: 4ttl
  call-timeout: 1ttl
  write-timeout: 4ttl
  resource: guarded
  windows:
    - to: 0.5ttl
      client: c1
      rest: 0.55ttl
    - to: 1ttl
      client: c2
      hold: 0.8ttl
length: 0.05ttl
nemesis:
  - when:
      at: 0s
    strike:
      client: c2
      node: n1
      command: EVAL
      nth: 1
      deed: delay-request
      by: 0.95ttl
final:
  heal: true
  wait: 3.45ttl
