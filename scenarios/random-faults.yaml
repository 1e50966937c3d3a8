# yaml-language-server: $schema=scenario.schema.json
# The time limit is divided into independent runs. This file states no workload, clients or topology, so each run
# draws its own. Most runs are short, and have a few kinds of fault that aim at steps and at single messages.
# One in forty is long, and has all families at once:
#    0  four clients contend for the lock, and the families begin
#   30  every fault is healed, and a free lock must be granted again
# A clock that is set back by 2 TTLs keeps a key for 3, so the final wait is longer than usual.
name: random-faults
about: Partitions, failovers, clock jumps, pauses, kills and slow links strike at random, and overlap.
source: https://github.com/jepsen-io/jepsen/blob/main/jepsen/src/jepsen/nemesis/combined.clj
locks: [basic, basic+fence, reentrant, reentrant+fence, watchdog, watchdog+fence, redlock, redlock+fence,
  service, service+fence]
length: 30ttl
random: {nemesis: all, time-limit: 10m}
final: {wait: 5ttl}
coverage: {contention: true, fault-overlaps-op: true}
