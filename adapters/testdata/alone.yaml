name: alone
about: One client takes the lock, extends it where it can, and gives it back.
clients: 1
locks: [reference]
workload: {hold: 0.4ttl, extend: 0.25ttl}
length: 0.7ttl
