# c1's SET NX is executed, and its connection breaks before the reply. A client that sends the
# SET again is refused by its own key: nobody holds the lock, and nobody gets it for a TTL.
name: set-reply-lost
about: The connection breaks between a SET that takes the lock and its reply.
clients: 1
locks: [reference]
workload: {hold: 0.1ttl, think: 0.1ttl}
length: 0.55ttl
final: {wait: 0.6ttl}
nemesis:
  - when: {op: acquire, type: invoke, nth: 3}
    lose-reply: {client: c1, node: n1, command: SET}
