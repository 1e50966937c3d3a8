# c1's third acquire is executed, and its connection breaks before the reply. c1 asks again, which
# a re-entrant lock counts as a second hold, and releases once. c2 comes at 1.5 TTL.
name: script-reply-lost
about: The connection breaks between a script that takes the lock and its reply.
clients: 2
locks: [reference]
workload: {hold: 0.05ttl, think: 0.3ttl, stagger: 1.5ttl, acquire-timeout: 2ttl}
length: 5ttl
nemesis:
  - when: {op: acquire, type: invoke, client: c1, nth: 3}
    lose-reply: {client: c1, node: n1}
