# The server is busy with a script of somebody else just as c1 releases, for a moment. c1 does not
# want the lock again. c2 does.
name: release-refused
about: The server answers one release with an error.
clients: 2
locks: [reference]
workload: {hold: 0.1ttl, stagger: 0.5ttl, windows: [{from: 0ttl, to: 1ttl, client: c1, rest: 4ttl}]}
length: 4ttl
nemesis:
  - when: {op: release, type: invoke, client: c1}
    error-reply: {node: n1, reply: "BUSY Redis is busy running a script."}
    for: 0.05ttl
