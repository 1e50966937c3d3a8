# holdfast {"seed":1,"ttl":"10s","scenario":"explore: node stall","check":"exclusion","kind":"broken","severity":"bug"}
name: broken-node-stall
about: The node stalls before the clients subscribe, so each PubSub reconnects while a SET times out.
topology: single
clients: 2
locks: [lock-under-test]
workload: {hold: 0.5ttl, stagger: 0.1ttl, think: 1ttl}
length: 3ttl
nemesis:
  - when: {at: 0s}
    stall: {node: [n1]}
    for: 2ttl
