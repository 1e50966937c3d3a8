# yaml-language-server: $schema=scenario.schema.json
# In shared-lock-object one thread asks while another holds. Here they ask while
# the request of another is on its way: a lock that joins such calls, or keeps the
# token of the call in its object, gives one grant to several.
name: threads-at-once
about: Three threads of each client ask through one lock object at the same moment.
source: https://redis.readthedocs.io/en/stable/lock.html
topology: single
clients: 2
locks: [basic, reference]
workload: {threads: 3, hold: 0.05ttl, stagger: 0}
length: 1ttl
expect: {exclusion: pass, updates: pass, linearizability: pass, liveness: pass}
coverage: {acquires-before: 2, contention: true}
