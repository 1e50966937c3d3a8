# In TTLs:
#   0.0   c1 is granted the lock and works until 0.3
#   0.27  c2 is refused; the next thing that it sends takes 0.05 longer
#   0.3   c1 releases the lock and tells those who wait, and rests
#   0.32  c2 begins to wait, and has to notice that the lock is free
name: missed-wake-up
about: The lock is released after a waiter was refused and before it listens.
source: https://github.com/ionelmc/python-redis-lock/issues/71
topology: single
clients: 2
workload: {hold: 0.3ttl, stagger: 0.27ttl, think: 0.5ttl, acquire-timeout: 4ttl}
length: 0.5ttl
nemesis:
  - when: {at: 0}
    strike: {client: c2, node: n1, command: DEL, deed: delay-request, by: 0.05ttl}
  - when: {at: 0}
    strike: {client: c2, node: n1, command: SUBSCRIBE, deed: delay-request, by: 0.05ttl}
final: {wait: 0.4ttl}
coverage: {acquires-during: 1}
