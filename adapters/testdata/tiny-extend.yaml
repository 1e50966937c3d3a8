name: tiny-extend
about: Holders ask for an extend that is shorter than the protocol can tell.
topology: single
clients: 2
locks: [basic]
workload: {hold: 0.45ttl, extend: 0.15ttl, extend-ttl: 500us}
length: 2ttl
