# yaml-language-server: $schema=scenario.schema.json
# Three threads of each client share one quorum lock. At first they hardly rest, so that
# their calls overlap in many ways. Times in TTLs:
#   0.00  all threads of c1 collect votes at once, and each overwrites what the object
#         keeps for a call: its token, its order of nodes or its count of votes
#   0.02  from now on, a thread asks while another works. It is refused, and cleans up.
#         redlock has one token for the object, so that deletes the holder's votes
name: quorum-threads
about: Three threads of each client use one quorum lock at the same time.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: independent
clients: 2
locks: [redlock]
workload:
  threads: 3
  hold: 0.1ttl
  stagger: 0
  windows: [{to: 0.02ttl, hold: 0.002ttl, rest: 0.0005ttl}]
length: 0.5ttl
expect:
  redlock: {exclusion: broken, updates: violation, linearizability: violation, lease: any, ownership: any}
  redlock+fence: {exclusion: broken, updates: violation, linearizability: violation, lease: any, ownership: any, fencing: any}
coverage: {acquires-before: 2, contention: true}
