# yaml-language-server: $schema=scenario.schema.json
# Each client holds two locks at once, and all take them in the same order. A lock with
# the method ForName serves both from one manager. Times in TTLs:
#   0.0  c1 takes orders
#   0.1  c1 takes stock; a manager that keeps one token or one key forgets orders
#   0.2  c1 releases stock, and then orders, which such a manager leaves taken
name: two-names
about: Each client holds two locks at once, through one manager if the lock has one.
source: https://github.com/go-redsync/redsync
topology: {redlock: independent, default: single}
clients: 2
locks: [basic, redlock, reference]
workload: {locks: [orders, stock], hold: 0.1ttl}
length: 2ttl
expect: {exclusion: pass, updates: pass, linearizability: pass, liveness: pass}
coverage: {acquires-before: 4, contention: true}
