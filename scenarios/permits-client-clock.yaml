# yaml-language-server: $schema=scenario.schema.json
# Two permits for three clients, one with a wrong clock. In TTLs:
#   0.04  c1 and c2 have the permits
#   0.05  the clock of c3 jumps 2 TTL forward
#   0.08  c3 asks: by its clock both permits have ended, and it is let in as the third
name: permits-client-clock
about: A client whose clock is ahead asks for a permit while both are held.
source: https://redis.io/ebook/part-2-core-concepts/chapter-6-application-components-in-redis/6-3-counting-semaphores/
topology: single
clients: 3
locks: [semaphore, semaphore+client-time]
workload: {kind: permits, hold: 0.5ttl, stagger: 0.04ttl}
length: 2ttl
nemesis:
  - when: {op: acquire, type: ok, nth: 1, after: 0.05ttl}
    client-clock: {client: c3, jump: 2ttl}
expect:
  semaphore: {exclusion: pass, linearizability: pass}
  semaphore+client-time: {exclusion: broken, linearizability: violation, lease: overwritten}
coverage: {acquires-during: 2, contention: true, fault-overlaps-op: true}
