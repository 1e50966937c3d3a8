# yaml-language-server: $schema=scenario.schema.json
# c2's replies take 0.02 TTL, so that a reset can discard the reply to the first, second,
# third and fourth request of an acquire in turn. Times in TTLs from that call:
#   0.00  c2 asks for a node or a key to be created, and the server creates it
#   0.01  the connection is reset before the reply arrives
#   0.03  c2 reconnects, and its session is still alive
# On Redis the key expires. What lasts as long as a session does not: a lock that neither
# finds nor deletes its own node after the error blocks everybody for good.
name: reset-during-acquire
about: A client's connection is reset while each of the first four replies of an acquire is under way, and its session survives.
source: https://zookeeper.apache.org/doc/current/recipes.html
topology: single
clients: 2
locks: [reference]
workload: {hold: 0.05ttl, think: 0.4ttl, stagger: 0.2ttl}
length: 7ttl
nemesis:
  - when: {at: 0}
    delay: {from: [c2], to: [nodes], direction: replies, by: 0.02ttl}
  - when: {op: acquire, type: invoke, client: c2, nth: 2, after: 0.01ttl}
    cut: {from: [c2], to: [nodes], mode: reset}
    for: 0.02ttl
  - when: {op: acquire, type: invoke, client: c2, nth: 4, after: 0.03ttl}
    cut: {from: [c2], to: [nodes], mode: reset}
    for: 0.02ttl
  - when: {op: acquire, type: invoke, client: c2, nth: 6, after: 0.05ttl}
    cut: {from: [c2], to: [nodes], mode: reset}
    for: 0.02ttl
  - when: {op: acquire, type: invoke, client: c2, nth: 8, after: 0.07ttl}
    cut: {from: [c2], to: [nodes], mode: reset}
    for: 0.02ttl
expect: {exclusion: pass, updates: pass, liveness: pass}
coverage: {acquires-during: 4, fault-overlaps-op: true}
