name: later-reader
about: A second reader comes when the first one has read for half a TTL, and reads beyond the end of the first one's lease.
source: https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
topology: single
clients: 3
workload: {readers: [c1, c2], hold: 0.8ttl, stagger: 0.5ttl, retry: 0.02ttl}
length: 4ttl
coverage: {contention: true}
