# At 0.6 TTL c1 releases over a slow link. The release is executed, and the connection breaks before
# the reply. Another client takes the lock. c1 connects again and repeats its release. Nobody holds
# the lock for as long as a TTL.
name: delete-sent-twice
about: A release is sent again after a broken connection, when the lock has its next holder.
clients: 3
locks: [reference]
workload: {hold: 0.6ttl}
length: 1.5ttl
nemesis:
  - when: {op: write, type: invoke, client: c1}
    delay: {from: c1, to: n1, by: 0.04ttl, direction: requests}
    for: 0.5ttl
  - when: {op: release, type: invoke, client: c1}
    lose-reply: {client: c1, node: n1}
