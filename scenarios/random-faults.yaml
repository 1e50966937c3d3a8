# yaml-language-server: $schema=scenario.schema.json
# Six families of faults strike on schedules of their own, so that their faults overlap:
#    0  four clients contend for the lock, and the families begin
#   30  every fault is healed, and a free lock must be granted again
# The time limit is divided into independent runs of this length.
# A clock that is set back by 2 TTLs keeps a key for 3, so the final wait is longer than usual.
name: random-faults
about: Partitions, failovers, clock jumps, pauses, kills and slow links strike at random, and overlap.
source: https://github.com/jepsen-io/jepsen/blob/main/jepsen/src/jepsen/nemesis/combined.clj
topology: {redlock: independent, default: replicated}
nodes: {replicated: 3}
clients: 4
locks: [basic, reentrant, watchdog, redlock, service]
workload: {hold: 0.4ttl, retry: 0.1ttl, think: 0.15ttl, resource: guarded}
length: 30ttl
random: {nemesis: all, nemesis-interval: 2ttl, time-limit: 10m}
final: {wait: 5ttl}
coverage: {contention: true, fault-overlaps-op: true}
