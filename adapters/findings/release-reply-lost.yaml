# c1's third release is executed, and its connection breaks before the reply. A client that sends
# it again finds the key gone, and reports a lock as lost that was held to the end.
name: release-reply-lost
about: The connection breaks between a release and its reply.
clients: 1
locks: [reference]
workload: {hold: 0.1ttl, think: 0.1ttl}
length: 1ttl
nemesis:
  - when: {op: release, type: invoke, nth: 3}
    lose-reply: {client: c1, node: n1}
